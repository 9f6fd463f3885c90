package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.Position;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.error.ForbiddenException;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.net.ProxySelector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsTest {
  private static Path directory;
  private static Path ca;
  private static Path certificate;
  private static Path key;
  private static SecureNode node;
  private static Session anonymous;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    ca = directory.resolve("ca.crt");
    certificate = directory.resolve("user-boss.crt");
    key = directory.resolve("user-boss.key");
    node = new SecureNode(directory);
    anonymous =
        Session.open(
            new Settings(
                List.of(node.url),
                null,
                Tls.context(ca, null, null),
                false,
                PATIENT,
                Codec.detect(),
                null),
            TokenSource.none());
  }

  @AfterAll
  static void stop() throws IOException {
    anonymous.close();
    node.close();
  }

  @Test
  void actsAsTheUserOfCertificateOrToken() throws Exception {
    String token = node.createUser("acme --allow=read,append:acme-").get("token").asString();
    try (Firn boss = builder().tlsCa(ca).tlsCertificate(certificate, key).build();
        Firn acme = builder().tlsCa(ca).token(token).build()) {
      var event = NewEvent.of("acme-1", "A");
      boss.append(event);
      acme.append(event);
      boss.withToken(token).append(event);
      assertThat(acme.read("acme-1").toList())
          .extracting(Event::actor)
          .containsExactly("boss", "acme", "acme");
      assertThatThrownBy(() -> acme.append(NewEvent.of("other-1", "A")))
          .isInstanceOf(ForbiddenException.class);
      assertThatThrownBy(() -> boss.withToken("wrong").head())
          .isInstanceOf(UnauthenticatedException.class);
    }
    assertThatThrownBy(() -> anonymous.call(HEAD)).isInstanceOf(UnauthenticatedException.class);
  }

  @Test
  void untrustedCertificateIsFinalOnlyUntilSomeNodeHasAnswered() {
    Session session = Session.open(FakeNode.settings(node.url), TokenSource.none());
    assertThatThrownBy(() -> session.call(APPEND))
        .isInstanceOf(UnauthenticatedException.class)
        .hasMessageContaining("tlsCa");
    session.transport.connections.reached = true;
    assertThatThrownBy(() -> session.call(APPEND.timeout(Duration.ZERO)))
        .isInstanceOf(UnavailableException.class);
    session.close();
  }

  @Test
  void checksTheHostNameThroughProxy() throws IOException {
    ProxySelector before = ProxySelector.getDefault();
    try (var proxy = new TunnelProxy(node.url)) {
      ProxySelector.setDefault(ProxySelector.of(proxy.address()));
      assertThat(callThroughProxy("https://firn.invalid").has("position")).isTrue();
      assertThatThrownBy(() -> callThroughProxy("https://other.invalid"))
          .isInstanceOf(UnauthenticatedException.class)
          .hasMessageContaining("other.invalid is not trusted");
      assertThat(proxy.requestLines).startsWith("CONNECT firn.invalid:443 HTTP/1.1");
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void interruptEndsBlockedRead() {
    try (Firn firn = builder().tlsCa(ca).tlsCertificate(certificate, key).build()) {
      firn.head();
      var thrown = new CompletableFuture<Throwable>();
      var thread =
          new Thread(
              () -> thrown.complete(catchThrowable(() -> firn.localHead(new Position(1 << 30)))));
      thread.start();
      FakeNode.eventually(
          () ->
              assertThat(thread.getStackTrace())
                  .anyMatch(frame -> frame.getMethodName().equals("readHead")));
      thread.interrupt();
      assertThat(thrown.join()).isInstanceOf(CancellationException.class);
    }
  }

  @Test
  void watchOutlastsItsTokenOnlyWithSupplier() {
    var issued = new AtomicInteger();
    Call watch = Call.post("sql/watch").body(Json.of(Map.of("sql", "SELECT 1")));
    try (var renewing =
            anonymous
                .withToken(() -> node.signIn("firn", issued.getAndIncrement() == 0 ? 2 : 600))
                .stream(watch);
        var fixed = anonymous.withToken(node.signIn("firn", 2)).stream(watch)) {
      while (issued.get() < 2) {
        assertThat(renewing.next().has("rows")).isTrue();
      }
      assertThatThrownBy(
              () -> {
                while (true) {
                  fixed.next();
                }
              })
          .isInstanceOf(UnauthenticatedException.class);
    }
  }

  @Test
  void wrongAudienceEndsPersistentCall() {
    assertThatThrownBy(() -> anonymous.withToken(() -> node.signIn("other", 600)).persist(HEAD))
        .isInstanceOf(UnauthenticatedException.class)
        .hasMessageContaining("audience");
  }

  /** The node rejects the token and closes the connection while the client is still writing. */
  @Test
  void largeAppendRenewsItsToken() {
    var issued = new AtomicInteger();
    var events = Collections.nCopies(8, NewEvent.of("order-1", "A", new byte[700_000]));
    try (Firn firn =
        builder()
            .tlsCa(ca)
            .token(() -> issued.getAndIncrement() == 0 ? "expired" : node.signIn("firn", 600))
            .build()) {
      assertThatThrownBy(() -> firn.withToken("expired").append(events))
          .isInstanceOf(UnauthenticatedException.class);
      firn.append(events);
      assertThat(issued).hasValue(2);
    }
  }

  @Test
  void readsPemFilesAsPeopleSaveThem() throws IOException {
    String all = Files.readString(key) + Files.readString(certificate) + Files.readString(ca);
    Path file = directory.resolve("all.pem");
    for (byte[] variant :
        List.of(
            ((char) 0xfeff + all.replace("\n", "\r\n")).getBytes(UTF_8),
            all.getBytes(UTF_16),
            ("Bag Attributes\n" + all.indent(4)).getBytes(UTF_8),
            all.replace("\n", "\\n").getBytes(UTF_8))) {
      Files.write(file, variant);
      try (Firn firn = builder().tlsCa(file).tlsCertificate(file, file).build()) {
        assertThat(firn.cluster().node()).isEqualTo("n1");
      }
    }
  }

  /** The traditional format is what follows the header of a PKCS#8 key. */
  @ParameterizedTest
  @CsvSource({"RSA,2048,26", "EC,256,28", "EC,384,25"})
  void readsTraditionalKeys(String algorithm, int bits, int headerBytes) throws Exception {
    var generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    byte[] pkcs8 = pair.getPrivate().getEncoded();
    Path file =
        pem(
            algorithm + " PRIVATE KEY",
            Base64.getMimeEncoder()
                .encodeToString(Arrays.copyOfRange(pkcs8, headerBytes, pkcs8.length)));
    assertThat(PrivateKeys.read(new PemFile(file), pair.getPublic()).getEncoded()).isEqualTo(pkcs8);
  }

  @Test
  void namesWhatIsWrongWithKeyFile() throws IOException {
    Map.of(
            pem("ENCRYPTED PRIVATE KEY", "AAAA"),
            "encrypted",
            pem("RSA PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\n\nAAAA"),
            "encrypted",
            pem("OPENSSH PRIVATE KEY", "AAAA"),
            "PKCS#8",
            pem("PRIVATE KEY", "?"),
            "base64",
            certificate,
            "0 private keys",
            directory.resolve("ca.key"),
            "key of the certificate",
            directory.resolve("missing"),
            "cannot be read",
            directory.resolve("issuers.yaml"),
            "not a PEM file")
        .forEach(
            (file, cause) ->
                assertThatThrownBy(() -> builder().tlsCertificate(certificate, file).build())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll(file.toString(), cause));
  }

  private static Json callThroughProxy(String url) {
    SSLContext tls = Tls.context(ca, certificate, key);
    Session session =
        Session.open(
            new Settings(List.of(url), null, tls, true, PATIENT, Codec.detect(), null),
            TokenSource.none());
    try {
      return session.call(HEAD);
    } finally {
      session.close();
    }
  }

  private static Path pem(String label, String content) throws IOException {
    return Files.writeString(
        Files.createTempFile(directory, "key", ".pem"),
        "-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n");
  }

  private static FirnBuilder builder() {
    return Firn.builder().ignoreEnvironment().addresses(node.url).timeout(PATIENT);
  }
}

package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Firn;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnBinary;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.condition.OS;

/** A real node with TLS, the admin "boss", and an identity provider for the user "shop". */
final class SecureNode implements AutoCloseable {
  private static final String OPERATOR = "the-token-of-the-operator-of-a-test";

  private final Path directory;
  private final FakeNode provider = new FakeNode();
  private final KeyPair providerKey;
  private final List<Socket> reservations = new ArrayList<>();
  private final String address;
  private final Process process;
  final String url;

  SecureNode(Path directory) throws Exception {
    this.directory = directory;
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    providerKey = generator.generateKeyPair();
    startProvider();
    run("cert create ca --dir=.");
    run("cert create node n1 --host=127.0.0.1,firn.invalid --dir=.");
    run("cert create user boss --dir=.");
    final Path tokenFile =
        Files.writeString(Files.createTempFile(directory, "operator", ""), OPERATOR);
    address = reserve();
    String peer = reserve();
    String http = reserve();
    url = "https://" + http;
    String flags =
        " --listen=%s --peer=%s --bootstrap=n1=%s --http=%s".formatted(address, peer, peer, http);
    // Only Linux lets a process listen on a reserved port.
    if (!OS.LINUX.isCurrentOs()) {
      releasePorts();
    }
    process =
        command(
                "serve --id=n1 --dir=data --tls=. --issuers=issuers.yaml --stop-on-stdin-close"
                    + " --admin-token-file="
                    + tokenFile.getFileName()
                    + flags)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try (Firn firn =
        Firn.builder()
            .ignoreEnvironment()
            .addresses(url)
            .timeout(FakeNode.PATIENT)
            .tlsCa(directory.resolve("ca.crt"))
            .token(OPERATOR)
            .build()) {
      firn.head(); // waits for the election
    }
    createUser("boss --role=admin");
    createUser("shop --no-token --allow=read,append:order-");
  }

  Json createUser(String arguments) throws Exception {
    return Json.parse(
        run("user create " + arguments + " --addr=" + address + " --timeout=120s --tls-ca=ca.crt"));
  }

  String signIn(String audience, long seconds) {
    long now = Instant.now().getEpochSecond();
    Json claims =
        Json.of(
            Map.of(
                "iss",
                provider.url(),
                "aud",
                audience,
                "sub",
                "ann",
                "jti",
                UUID.randomUUID(),
                "iat",
                now,
                "exp",
                now + seconds));
    String signed =
        base64(Json.of(Map.of("alg", "RS256", "kid", "k")).toBytes())
            + "."
            + base64(claims.toBytes());
    try {
      var signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(providerKey.getPrivate());
      signature.update(signed.getBytes(UTF_8));
      return signed + "." + base64(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    provider.close();
    releasePorts();
  }

  private void startProvider() throws IOException {
    byte[] modulus = ((RSAKey) providerKey.getPublic()).getModulus().toByteArray();
    var key =
        Map.of(
            "kty",
            "RSA",
            "kid",
            "k",
            "e",
            "AQAB",
            "n",
            base64(Arrays.copyOfRange(modulus, 1, modulus.length)));
    Json page =
        Json.of(
            Map.of(
                "issuer",
                provider.url(),
                "jwks_uri",
                provider.url() + "/keys",
                "keys",
                List.of(key)));
    provider.handleAll(request -> reply(200, page.toString()));
    Files.write(
        directory.resolve("issuers.yaml"),
        Json.of(
                List.of(
                    Map.of(
                        "issuer",
                        provider.url(),
                        "audience",
                        "firn",
                        "users",
                        List.of(Map.of("user", "shop")))))
            .toBytes());
  }

  private String run(String arguments) throws Exception {
    Process tool = command(arguments).start();
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    assertThat(tool.waitFor()).as(new String(tool.getErrorStream().readAllBytes(), UTF_8)).isZero();
    return output;
  }

  private ProcessBuilder command(String arguments) {
    var builder =
        new ProcessBuilder(FirnBinary.find().toAbsolutePath().toString())
            .directory(directory.toFile());
    builder.command().addAll(List.of(arguments.split(" ", -1)));
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("FIRN_") || name.startsWith("XDG_"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("FIRN_TOKEN", OPERATOR);
    return builder;
  }

  private String reserve() throws IOException {
    var socket = new Socket(Proxy.NO_PROXY);
    reservations.add(socket);
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private void releasePorts() throws IOException {
    for (Socket socket : reservations) {
      socket.close();
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}

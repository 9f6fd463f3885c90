package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.testing.FirnBinary;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;

class TlsTest {
  @Test
  void signsInWithPemFilesOrBundle(@TempDir Path directory) throws Exception {
    for (String subject : List.of("ca", "node n1 --host 127.0.0.1", "user ann")) {
      assertThat(start(directory, "cert create " + subject).waitFor()).isZero();
    }
    Path ca = directory.resolve("firn-certs/ca.crt");
    Path cert = ca.resolveSibling("user-ann.crt");
    Path key = ca.resolveSibling("user-ann.key");
    String http;
    String flags;
    try (var first = reservePort();
        var second = reservePort();
        var third = reservePort()) {
      http = address(first);
      flags =
          "--http %s --listen %s --peer %3$s --bootstrap n1=%3$s"
              .formatted(http, address(second), address(third));
    }
    Process node =
        start(directory, "serve --id n1 --dir n1 --tls firn-certs --stop-on-stdin-close " + flags);
    try {
      var application = Applications.connectedTo("https://" + http);
      application
          .withPropertyValues("firn.tls.ca=" + ca, "firn.tls.cert=" + cert, "firn.tls.key=" + key)
          .run(TlsTest::assertActsAsAnn);
      application
          .withPropertyValues(
              "firn.tls.bundle=ann",
              "spring.ssl.bundle.pem.ann.truststore.certificate=" + ca.toUri(),
              "spring.ssl.bundle.pem.ann.keystore.certificate=" + cert.toUri(),
              "spring.ssl.bundle.pem.ann.keystore.private-key=" + key.toUri())
          .run(TlsTest::assertActsAsAnn)
          .withPropertyValues("firn.token=secret")
          .run(
              context -> assertThat(context).getFailure().hasMessageContaining("both a token and"));
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static void assertActsAsAnn(ApplicationContext context) {
    Firn firn = context.getBean(Firn.class);
    firn.append(NewEvent.of("order-1", "Placed"));
    assertThat(firn.read("order-1").toList())
        .isNotEmpty()
        .allMatch(event -> "ann".equals(event.actor()));
  }

  private static ServerSocket reservePort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static String address(ServerSocket socket) {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private static Process start(Path directory, String arguments) throws IOException {
    var builder = new ProcessBuilder(FirnBinary.find().toString()).directory(directory.toFile());
    builder.command().addAll(List.of(arguments.split(" ")));
    builder.environment().keySet().removeIf(name -> name.startsWith("FIRN_"));
    builder.environment().put("FIRN_CONFIG_DIR", directory.toString());
    return builder.redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start();
  }
}

package io.github.firndb.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.group.Group;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the fixtures in a second JVM, whose settings all point to another server. */
class IsolationTest {
  @RegisterExtension static final FirnExtension other = new FirnExtension();

  @TempDir Path settings;
  @TempDir Path temp;

  @Test
  void fixturesIgnoreTheEnvironmentAndEndWithTheirJvm() throws Exception {
    context("create", "other", "--addr=" + other.server().addr());
    context("use", "other");
    Process jvm = startJvm();
    List<ProcessHandle> servers;
    try {
      assertThat(jvm.inputReader(UTF_8).readLine()).isEqualTo("2 2 after main");
      servers = jvm.children().toList();
      ClusterDirectory.removeAbandoned(TempFiles.userDirectory(temp));
      assertThat(TempFiles.userDirectory(temp)).isNotEmptyDirectory();
    } finally {
      jvm.destroyForcibly().waitFor();
    }
    assertThat(other.client().head().position().value()).isZero();
    assertThat(servers).hasSize(4);
    // An orphan that nobody reaps counts as alive, but has no command.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> servers.stream().allMatch(server -> server.info().command().isEmpty()));
    ClusterDirectory.removeAbandoned(TempFiles.userDirectory(temp));
    try (Stream<Path> left = Files.walk(temp)) {
      assertThat(left.filter(Files::isRegularFile)).isEmpty();
    }
  }

  private void context(String... arguments) {
    List<String> command = Stream.concat(Stream.of("context"), Stream.of(arguments)).toList();
    try (var process =
        new FirnProcess(
            FirnBinary.find(),
            command,
            Map.of("FIRN_CONFIG_DIR", settings.resolve("firn").toString()))) {
      process.finish();
    }
  }

  private Process startJvm() throws IOException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + temp,
            "-Dhttp.proxyHost=127.0.0.1",
            "-Dhttp.proxyPort=" + URI.create(other.url()).getPort(),
            "-Dhttp.nonProxyHosts=",
            "-cp",
            System.getProperty("java.class.path"),
            Program.class.getName());
    Map<String, String> environment = builder.environment();
    environment.put("TMPDIR", temp.toString());
    environment.put("XDG_CONFIG_HOME", settings.toString());
    environment.put("FIRN_CONTEXT", "other");
    environment.put("FIRN_URL", other.url());
    environment.put("FIRN_ADDR", other.server().addr());
    environment.put("FIRN_SERVE_JOIN", other.server().addr());
    environment.put("FIRN_CLUSTER_ID", UUID.randomUUID().toString());
    environment.put("FIRN_TOKEN", "not a token");
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  static final class Program {
    private Program() {}

    public static void main(String[] arguments) {
      var server = FirnServer.start();
      server.client().append(NewEvent.of("note-1", "Noted"));
      server.run("append", "note-1", "--type=Noted", "--data={}", "--timeout=60s");
      var cluster = FirnCluster.start();
      cluster.client().append(NewEvent.of("note-1", "Noted"));
      cluster.run("append", "note-1", "--type=Noted", "--data={}", "--timeout=60s");

      // Only the worker keeps this JVM alive.
      Thread main = Thread.currentThread();
      server.client().groups().declare(Group.named("notes").category("note"));
      server
          .client()
          .groups()
          .work(
              "notes",
              delivery -> {
                main.join();
                System.out.println(
                    count(server.client()) + " " + count(cluster.client()) + " after main");
                System.in.transferTo(OutputStream.nullOutputStream());
                Runtime.getRuntime().halt(1); // The test's own JVM was killed.
              });
    }

    private static int count(Firn client) {
      return client.read("note-1").toList().size();
    }
  }
}

package io.github.firndb.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Revision;
import io.github.firndb.append.NewEvent;
import io.github.firndb.testing.FirnCluster;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers in processes of their own, which die without warning. */
class WorkerCrashTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static FirnCluster cluster;

  private final List<Process> processes = new ArrayList<>();
  private final Path journal;

  WorkerCrashTest(@TempDir Path directory) throws IOException {
    journal = Files.createFile(directory.resolve("journal"));
  }

  @BeforeAll
  static void startCluster() {
    cluster = FirnCluster.start("--heartbeat=1s");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void killWorkers() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void losesNoEventWhenWorkerAndLeaderAreKilled() throws Exception {
    int streams = 100;
    int revisions = 30;
    Firn firn = cluster.client();
    firn.groups().declare(group("backlog").lease(Duration.ofSeconds(1)).maxAttempts(100));
    for (int revision = 0; revision < revisions; revision++) {
      firn.append(
          IntStream.range(0, streams).mapToObj(i -> NewEvent.of("backlog-" + i, "A")).toList());
    }

    Process first = startWorker("backlog");
    awaitHandled(500);
    first.destroyForcibly().waitFor();
    int handledByFirst = Files.readAllLines(journal).size();
    startWorker("backlog");
    awaitHandled(Math.min(handledByFirst + 300, streams * revisions));
    int leader = cluster.killLeader();
    assertThat(firn.groups().waitFor("backlog", PATIENCE)).isZero();
    cluster.restart(leader);

    // A stream may go back and repeat events, but never skips one.
    Map<String, Integer> highest = new HashMap<>();
    for (String line : Files.readAllLines(journal)) {
      String[] words = line.split(" ", -1);
      int revision = Integer.parseInt(words[1]);
      assertThat(revision).as(line).isLessThanOrEqualTo(highest.getOrDefault(words[0], -1) + 1);
      highest.merge(words[0], revision, Math::max);
    }
    assertThat(highest.values()).hasSize(streams).containsOnly(revisions - 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void crashParksOnlyTheEventThatCausedIt(int maxAttempts) throws Exception {
    String name = "poison" + maxAttempts;
    Groups groups = cluster.client().groups();
    // A shorter lease could expire on a busy machine, and park another event.
    groups.declare(group(name).lease(Duration.ofSeconds(4)).maxAttempts(maxAttempts));
    cluster
        .client()
        .append(
            IntStream.range(0, 60)
                .mapToObj(i -> NewEvent.of(name + "-" + i, i == 40 ? "Poison" : "A"))
                .toList());

    var parked = CompletableFuture.supplyAsync(() -> groups.waitFor(name, PATIENCE));
    while (!parked.isDone()) {
      CompletableFuture.anyOf(startWorker(name).onExit(), parked).join();
    }
    assertThat(parked.get()).isOne();
    Outstanding poisoned = groups.outstanding(name + "-40", new Revision(0), 1);
    assertThat(poisoned.groups().get(0).events().get(0).state())
        .isEqualTo(EventStatus.State.PARKED);
    assertThat(Files.readAllLines(journal).stream().distinct()).hasSize(59);
  }

  private static Group group(String name) {
    return Group.named(name).category(name).retryMin(Duration.ofMillis(1));
  }

  private void awaitHandled(int count) {
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(PATIENCE)
        .until(() -> Files.readAllLines(journal).size() >= count);
  }

  private Process startWorker(String group) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Crashing.class.getName(),
                String.join(",", cluster.urls()),
                group,
                journal.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    processes.add(process);
    return process;
  }

  /** Notes each event in the journal, and dies at one of the type Poison. */
  static final class Crashing {
    private Crashing() {}

    public static void main(String[] arguments) throws IOException {
      try (Firn firn = Firn.builder().ignoreEnvironment().addresses(arguments[0]).build();
          var journal = new FileOutputStream(arguments[2], true)) {
        firn.groups()
            .work(
                arguments[1],
                delivery -> {
                  Event<Payload> event = delivery.event();
                  if (event.type().equals("Poison")) {
                    Runtime.getRuntime().halt(1);
                  }
                  journal.write((event.stream() + " " + event.revision() + "\n").getBytes(UTF_8));
                  Thread.sleep(1);
                });
        var _ = System.in.readAllBytes(); // until the test's process ends
      }
    }
  }
}

package io.github.firndb.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.axon.FirnEventStorageEngine;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.axonframework.messaging.eventstreaming.Tag;

/** Compares the clients' appends per second. {@code bench/clients/run} starts it. */
final class AppendBenchmark {
  private static final int WRITERS = 64;
  private static final int WARM_UP_ROUNDS = 8;
  private static final int ROUNDS = 7;
  private static final Duration TURN = Duration.ofSeconds(4);
  private static final String NOTE = "n".repeat(233); // for 256 bytes of data

  record Placed(int writer, String note) {}

  private AppendBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    try (FirnCluster cluster = FirnCluster.start()) {
      String leader = cluster.urls().get(cluster.leader());
      Process node =
          new ProcessBuilder(
                  "node",
                  arguments[0],
                  leader,
                  String.valueOf(WRITERS),
                  String.valueOf(TURN.toMillis()),
                  NOTE)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try (Firn firn = Firn.create(leader)) {
        var engine =
            new FirnEventStorageEngine(firn, new DelegatingEventConverter(new JacksonConverter()));
        var turns = new LinkedHashMap<String, Callable<Double>>();
        turns.put("floor", () -> floor(cluster));
        turns.put("TypeScript", () -> rate(firn, () -> appendInNode(node)));
        turns.put("Java", () -> rate(firn, () -> inThreads(writer -> append(firn, writer))));
        turns.put("Axon", () -> rate(firn, () -> inThreads(writer -> append(engine, writer))));
        compare(turns);
      } finally {
        node.destroy();
      }
    }
  }

  private static void compare(Map<String, Callable<Double>> turns) throws Exception {
    var rates = new LinkedHashMap<String, List<Double>>();
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      System.out.print(round < 0 ? "warm-up " : "measured");
      for (var turn : turns.entrySet()) {
        double rate = turn.getValue().call();
        print(turn.getKey(), rate);
        if (round >= 0) {
          rates.computeIfAbsent(turn.getKey(), name -> new ArrayList<>()).add(rate);
        }
      }
      System.out.println();
    }
    System.out.print("median  ");
    rates.forEach((name, all) -> print(name, all.stream().sorted().toList().get(ROUNDS / 2)));
    System.out.println();
  }

  private static void print(String name, double rate) {
    System.out.printf(Locale.ROOT, "  %s %,6.0f/s", name, rate);
  }

  /** Times a turn, and checks that the store has grown by what it counted. */
  private static double rate(Firn firn, Callable<Long> turn) throws Exception {
    long before = firn.head().position().value();
    long start = System.nanoTime();
    long count = turn.call();
    double seconds = (System.nanoTime() - start) / 1e9;
    long stored = firn.head().position().value() - before;
    if (stored != count) {
      throw new IllegalStateException(count + " appends have stored " + stored + " events");
    }
    return count / seconds;
  }

  private static double floor(FirnCluster cluster) {
    String command = "bench append --http --runs 1 --duration 2s -o json --clients " + WRITERS;
    return Json.parse(cluster.run(command.split(" ")))
        .get("events_per_s")
        .asDecimal()
        .doubleValue();
  }

  private static long appendInNode(Process node) throws IOException {
    node.getOutputStream().write('\n');
    node.getOutputStream().flush();
    return Long.parseLong(node.inputReader(UTF_8).readLine());
  }

  private static long inThreads(IntConsumer append) throws Exception {
    long end = System.nanoTime() + TURN.toNanos();
    try (var threads = Executors.newFixedThreadPool(WRITERS)) {
      var counts = new ArrayList<Future<Long>>();
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        counts.add(threads.submit(() -> repeatUntil(end, () -> append.accept(writer))));
      }
      long sum = 0;
      for (Future<Long> count : counts) {
        sum += count.get();
      }
      return sum;
    }
  }

  private static long repeatUntil(long endNanos, Runnable append) {
    long count = 0;
    for (; System.nanoTime() - endNanos < 0; count++) {
      append.run();
    }
    return count;
  }

  private static void append(Firn firn, int writer) {
    firn.append(NewEvent.of("java-" + writer, new Placed(writer, NOTE)).tags("java:" + writer));
  }

  private static void append(FirnEventStorageEngine engine, int writer) {
    var message = new GenericEventMessage(new MessageType("Placed"), new Placed(writer, NOTE));
    var tagged =
        new GenericTaggedEventMessage<>(message, Set.of(new Tag("axon", String.valueOf(writer))));
    engine.appendEvents(AppendCondition.none(), null, tagged).join().commit(null).join();
  }
}

package io.github.firndb.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.json.Json;
import io.github.firndb.stream.Limits;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A server for each test class, and for each test its own names and a client that keeps warnings.
 */
abstract class StoreTestBase {
  @RegisterExtension static final FirnExtension store = new FirnExtension();

  static final Decider<Integer, Payload> COUNTER = Decider.of(() -> 0, (count, event) -> count + 1);
  static final Duration PATIENCE = Duration.ofMinutes(2);

  final String name = "n" + UUID.randomUUID().toString().replace("-", "");
  final String stream = name + "-1";
  final String other = name + "-2";
  final List<String> warnings = new CopyOnWriteArrayList<>();
  final Firn firn =
      store.server().clientBuilder().onWarning(warning -> warnings.add(warning.kind())).build();

  @AfterEach
  void closeClient() {
    firn.close();
  }

  /** Returns an event with the test's name as its tag. */
  NewEvent numbered(String to, int number) {
    return NewEvent.of(to, "A", Json.of(Map.of("n", number))).tags(name);
  }

  static int numberOf(Event<Payload> event) {
    return event.data().json().get("n").asInt();
  }

  List<Integer> numbersIn(String from) {
    return firn.read(from).stream().map(StoreTestBase::numberOf).toList();
  }

  void fill(int count) {
    firn.append(IntStream.rangeClosed(1, count).mapToObj(n -> numbered(stream, n)).toList());
  }

  Appended write(Command command, Part... parts) {
    return firn.decide(command, COUNTER, count -> List.of(parts));
  }

  /** Returns the state of each try, if something happens during the first. */
  <S> List<S> statesWhile(Runnable meanwhile, Command command, StateSource<S> source) {
    List<S> seen = new ArrayList<>();
    firn.decide(
        command,
        source,
        state -> {
          if (seen.isEmpty()) {
            meanwhile.run();
          }
          seen.add(state);
          return List.of(numbered(stream, -2));
        });
    return seen;
  }

  <S> List<S> statesWithRival(Command command, StateSource<S> source) {
    return statesWhile(() -> firn.append(numbered(stream, -1)), command, source);
  }

  void declareUpcaster(String rules) {
    firn.definitions()
        .declareUpcaster(
            name,
            "{upcaster: %s, category: %s, %s}".formatted(name, name, rules),
            "events:category/" + name); // some tests make an upcast fail
  }

  void keepOneEventPerStream() {
    firn.streams().setCategoryLimits(name, Limits.NONE.maxCount(1));
  }

  static void until(BooleanSupplier holds) {
    while (!holds.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).as("the test has timed out").isFalse();
      LockSupport.parkNanos(1_000_000);
    }
  }
}

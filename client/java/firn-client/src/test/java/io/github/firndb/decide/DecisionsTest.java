package io.github.firndb.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.append.Appended;
import io.github.firndb.append.Check;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecisionsTest extends StoreTestBase {
  record Debited() {}

  private final Command command = Command.on(stream);

  @Test
  void refusesOptionsThatDoNotGoTogether() {
    Command onQuery = Command.on(Query.tags(name));
    assertRefused("with a query", () -> onQuery.conflictsWith("A"));
    assertRefused("with a query", () -> statesWithRival(onQuery, Fold.named("f")));
    assertRefused("lastEventOnly", () -> command.conflictsWith("A").lastEventOnly());
    assertRefused("lastEventOnly", () -> statesWithRival(command.lastEventOnly(), Fold.named("f")));
    assertRefused("names no type", () -> command.conflictsWith(new String[0]));
    assertRefused(
        "narrows one stream", () -> Command.on(Selection.stream(stream).matching(Query.all())));
    assertRefused("at least 1", () -> command.tries(0));
    assertRefused("is empty", () -> Fold.named(""));
    assertRefused("no id", () -> write(command.input(1)));
    assertRefused("omit expect", () -> write(command, numbered(stream, 1).expect(Expect.ANY)));
    assertRefused(
        "set an event id",
        () -> write(command.id(name), numbered(stream, 1).id(UUID.randomUUID())));
    Decider<Integer, Debited> typed =
        Decider.of(Debited.class, () -> 0, (count, event) -> count + 1);
    assertRefused(
        "Debitted",
        () ->
            statesWithRival(command.conflictsWith("Debitted").conflictsWith(Debited.class), typed));
    assertThat(firn.read(Selection.category(name)).toList()).isEmpty();
  }

  @Test
  void guardsTheStreamEvenIfItIsNotWritten() {
    assertThat(statesWhile(() -> firn.append(numbered(other, 1)), Command.on(other), COUNTER))
        .containsExactly(0, 1);
  }

  @Test
  void doesNotRetryTheDecisionsOwnCondition() {
    fill(1);
    for (Command each :
        List.of(command, command.conflictsWith("A"), Command.on(Query.tags(name)))) {
      for (Part own : List.of(Check.of(other, Expect.EXISTS), Unless.matches(Query.tags(name)))) {
        AtomicInteger calls = new AtomicInteger();
        assertThatThrownBy(
                () ->
                    firn.decide(
                        each,
                        COUNTER,
                        count -> List.of(own, numbered(stream, calls.incrementAndGet()))))
            .isInstanceOf(ConflictException.class);
        assertThat(calls).hasValue(1);
      }
    }
  }

  @Test
  void exceptionOfTheDecisionPassesThrough() {
    AtomicInteger calls = new AtomicInteger();
    Decision<Integer> failing =
        count -> {
          throw new ConflictException("call " + calls.incrementAndGet());
        };
    assertThatThrownBy(() -> firn.decide(command, COUNTER, failing)).hasMessage("call 1");
  }

  @Test
  void nestedDecisionsConflictUntilTheTriesAreUsedUp() {
    Decision<Integer> nesting =
        count -> {
          write(command, numbered(stream, count));
          return List.of(numbered(stream, -1));
        };
    assertThatThrownBy(() -> firn.decide(command.tries(3), COUNTER, nesting))
        .isInstanceOf(ConflictException.class);
    assertThat(numbersIn(stream)).containsExactly(0, 1, 2);
  }

  @Test
  void interruptDuringTheDecisionAppendsNothing() {
    Throwable thrown =
        catchThrowable(() -> statesWhile(Thread.currentThread()::interrupt, command, COUNTER));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(CancellationException.class);
    assertThat(statesWhile(() -> {}, command, COUNTER)).containsExactly(0);
  }

  @Test
  void clientsForOtherUsersShareTheQueue() {
    List<FutureTask<Appended>> calls = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Firn user = firn.withToken("user" + i);
      calls.add(
          new FutureTask<>(
              () ->
                  user.decide(
                      command.tries(1), COUNTER, count -> List.of(numbered(stream, count)))));
    }
    calls.forEach(call -> new Thread(call).start());
    calls.forEach(call -> assertThat(call).succeedsWithin(PATIENCE));
    assertThat(numbersIn(stream)).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void conflictsWithNoticesAnExpiredEvent(boolean isPolicyNew) {
    fill(1);
    if (!isPolicyNew) {
      keepOneEventPerStream();
    }
    Runnable debitAndHide =
        () -> {
          firn.append(NewEvent.of(stream, new Debited()), numbered(stream, 2));
          if (isPolicyNew) {
            keepOneEventPerStream();
          }
        };
    assertThat(statesWhile(debitAndHide, command.conflictsWith(Debited.class), COUNTER)).hasSize(2);
  }

  @Test
  void conflictsWithNoticesRestores() throws IOException {
    fill(1);
    AtomicInteger calls = new AtomicInteger();
    BiFunction<String, Json, Json> earlierHistory =
        (route, answer) ->
            route.equals("head") && calls.get() == 0
                ? answer.toBuilder().put("history", UUID.randomUUID()).build()
                : answer;
    try (Relay relay = new Relay(store.server(), earlierHistory)) {
      relay.client.decide(
          command.conflictsWith("Debited"),
          COUNTER,
          count -> List.of(numbered(stream, calls.incrementAndGet())));
    }
    assertThat(numbersIn(stream)).containsExactly(1, 2);
  }

  private static void assertRefused(String message, Supplier<?> call) {
    assertThatIllegalArgumentException().isThrownBy(call::get).withMessageContaining(message);
  }
}

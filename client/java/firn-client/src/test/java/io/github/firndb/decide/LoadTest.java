package io.github.firndb.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Payload;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.erasure.EraseRequest;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.DecodeException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.ProgramException;
import io.github.firndb.json.Json;
import io.github.firndb.stream.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoadTest extends StoreTestBase {
  private static final Decider<Integer, Payload> LATEST =
      Decider.of(() -> 0, (previous, event) -> numberOf(event));

  record Count(int n) {}

  record Limited(int n, int limit) {}

  private final Command onStream = Command.on(stream);
  private final Command onTag = Command.on(Selection.category(name).matching(Query.tags(name)));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upcasterBetweenPagesStartsTheLoadAgain(boolean byQuery) {
    fill(1001);
    AtomicBoolean declared = new AtomicBoolean();
    Decider<Integer, Payload> sum =
        Decider.of(
            () -> 0,
            (total, event) -> {
              if (!declared.getAndSet(true)) {
                declareUpcaster("steps: [{type: A, from: 1, to: 2, jq: '{n: 10}'}]");
              }
              return total + numberOf(event);
            });
    assertThat(statesWhile(() -> {}, byQuery ? onTag : onStream, sum)).containsExactly(10_010);
  }

  @Test
  void loadsAreBoundedByTries() {
    fill(1001);
    AtomicInteger loads = new AtomicInteger();
    Decider<Integer, Payload> restless =
        Decider.of(
            () -> {
              declareUpcaster(
                  "steps: [{type: A, from: 1, to: 2, jq: '{n: %s}'}]"
                      .formatted(loads.incrementAndGet()));
              return 0;
            },
            COUNTER::evolve);
    assertThatThrownBy(() -> firn.decide(onStream.tries(2), restless, count -> List.of()))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("while they were loaded");
    assertThat(loads).hasValue(2);
  }

  @Test
  void readsEachPageOnceAndOnlyThoseThatItNeeds() throws IOException {
    Fold<Count> fold = declareFold(0);
    fill(1001);
    try (Relay relay = new Relay(store.server(), (route, answer) -> answer)) {
      relay.client.decide(onStream, COUNTER, count -> List.of(numbered(other, count)));
      relay.client.decide(
          onStream.lastEventOnly(), COUNTER, count -> List.of(numbered(other, count)));
      relay.client.decide(onStream, fold, count -> List.of(numbered(other, count.n())));
      assertThat(relay.routes)
          .containsExactly("events", "events", "append", "events", "append", "state", "append");
    }
    assertThat(numbersIn(other)).containsExactly(1001, 1, 1001);
  }

  @Test
  void mutableStateIsNewForEachTry() {
    fill(1);
    Decider<List<Integer>, Payload> collect =
        Decider.of(
            ArrayList::new,
            (numbers, event) -> {
              numbers.add(numberOf(event));
              return numbers;
            });
    assertThat(statesWithRival(onStream, collect)).isEqualTo(List.of(List.of(1), List.of(1, -1)));
  }

  @Test
  void categoryOrPrefixNarrowsTheStateAndItsGuard() {
    assertThat(statesWithRival(Command.on(Selection.category(name)), COUNTER))
        .containsExactly(0, 1);
    assertThat(statesWithRival(Command.on(Selection.prefix(other)), COUNTER)).containsExactly(0);
  }

  @Test
  void partialStateWarnsUnlessItIsHandled() {
    fill(3);
    firn.streams().truncate(stream, new Revision(1));
    assertThat(statesWithRival(onStream, COUNTER.onPartial(count -> -count)))
        .containsExactly(-2, -3);
    assertThat(warnings).isEmpty();
    assertThat(write(onStream).partial()).isTrue();
    assertThat(warnings).containsExactly("partial_state");
  }

  @Test
  void foldGuardsNewLiveAndDeletedStreams() {
    Fold<Count> fold = declareFold(100);
    assertThat(statesWithRival(onStream, fold)).extracting(Count::n).containsExactly(100, 101);
    assertThat(statesWithRival(onStream, fold)).extracting(Count::n).containsExactly(102, 103);
    firn.streams().delete(stream);
    assertThat(statesWithRival(onStream, fold)).extracting(Count::n).containsExactly(100, 101);
  }

  @ParameterizedTest
  @CsvSource({
    "3,2,1,true",
    "3,3,0,true",
    "100,100,100,false",
    "150,100,150,false",
    "150,150,0,true"
  })
  void foldGuardsTruncatedStreams(int count, int before, int state, boolean partial) {
    final Fold<Count> fold = declareFold(0);
    fill(count);
    until(() -> count < 100 || !firn.streams().snapshots(stream).isEmpty());
    firn.streams().truncate(stream, new Revision(before));
    assertThat(statesWithRival(onStream, fold))
        .extracting(Count::n)
        .containsExactly(state, state + 1);
    assertThat(warnings.contains("partial_state")).isEqualTo(partial);
  }

  @Test
  void missingOrFailingFoldDecidesNothing() {
    Fold<Count> fold = declareFold(0);
    assertThatThrownBy(() -> statesWithRival(onStream, Fold.named("misspelt")))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> statesWithRival(onStream, Fold.named(name, Limited.class)))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining("/limit");
    Decision<Count> spoil = count -> List.of(NewEvent.of(stream, "Bad"));
    firn.decide(onStream.id(name), fold, spoil);
    assertThat(firn.decide(onStream.id(name), fold, spoil).repeated()).isTrue();
    assertThatThrownBy(() -> firn.decide(onStream, fold, spoil))
        .isInstanceOf(ProgramException.class);
    assertThat(firn.read(stream).toList()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lastEventIsGuarded(boolean byQuery) {
    Command command = (byQuery ? onTag : onStream).lastEventOnly();
    assertThat(statesWithRival(command, LATEST)).containsExactly(0, -1);
    fill(3);
    firn.streams().truncate(stream, new Revision(4));
    assertThat(statesWithRival(command, LATEST)).containsExactly(3, -1);
    firn.streams().delete(stream);
    assertThat(statesWithRival(command, LATEST)).containsExactly(0, -1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sequenceDoesNotRestartWhenItsEventsAreHidden(boolean byQuery) {
    Command command = (byQuery ? onTag : onStream).lastEventOnly();
    firn.decide(command, LATEST, this::next);
    firn.streams().truncate(stream, new Revision(1));
    assertThatThrownBy(() -> firn.decide(command, LATEST, this::next))
        .isInstanceOf(ProgramException.class)
        .hasMessageContaining("has expired");
    assertThat(firn.decide(command, LATEST.onPartial(last -> 500), this::next).partial()).isTrue();
    assertThat(numbersIn(stream)).containsExactly(501);
  }

  @Test
  void repeatedCommandTakesNoSecondNumber() {
    for (String id : List.of("a", "b", "a")) {
      firn.decide(onStream.lastEventOnly().id(name + id), LATEST, this::next);
    }
    assertThat(numbersIn(stream)).containsExactly(1, 2);
  }

  @Test
  void retryIsWarnedOfUncheckedEventsAgain() {
    fill(1);
    firn.erasures().erase(EraseRequest.ofStream(stream));
    Command command = Command.on(Query.tags(name)).lastEventOnly().id(name);
    write(command, numbered("ticket-" + name, 1));
    assertThat(write(command).repeated()).isTrue();
    assertThat(warnings).containsExactly("last_unchecked", "last_unchecked");
  }

  @Test
  void matchThatReappearsStartsTheDecisionAgain() {
    firn.append(numbered(stream, 7), NewEvent.of(stream, "Called"));
    firn.streams().setLimits(stream, Limits.NONE.maxCount(1));
    assertThat(
            statesWhile(
                () -> firn.streams().setLimits(stream, Limits.NONE), onTag.lastEventOnly(), LATEST))
        .containsExactly(0, 7);
  }

  private List<NewEvent> next(int last) {
    return List.of(numbered(stream, last + 1));
  }

  private Fold<Count> declareFold(int initial) {
    String rules = "{A: .n += 1, Bad: fail}";
    firn.definitions()
        .declareFold(
            name,
            "{fold: %s, category: %s, initial: {n: %s}, on: %s}"
                .formatted(name, name, initial, rules));
    return Fold.named(name, Count.class);
  }
}

package io.github.firndb.append;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.firndb.CommandId;
import io.github.firndb.Correlation;
import io.github.firndb.Event;
import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.codec.EventType;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.json.Json;
import io.github.firndb.read.Head;
import io.github.firndb.schedule.Due;
import io.github.firndb.testing.FirnExtension;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String stream = "a-" + UUID.randomUUID();
  private final CommandId id = CommandId.random();
  private final NewEvent plain = NewEvent.of(stream, "A");

  record Closed() {}

  @EventType(schema = 2)
  record Credited(int cents) {}

  record Paid(BigDecimal amount, Instant at) {}

  record Granted(Set<String> roles, List<Integer> steps) {}

  @Test
  void storesEveryField() {
    byte[] spaced = "{ \"a\": 1.10 }\n".getBytes(UTF_8);
    byte[] binary = {0, -1};
    Appended done =
        firn.append(
            NewEvent.of(stream, "A", spaced)
                .contentType("application/json")
                .id(id.uuid())
                .tags("a", "b")
                .metadata(binary)
                .schema(4_294_967_295L)
                .correlationId("talk")
                .causationId("cause")
                .occurred(Instant.ofEpochSecond(5, 123_456_789)),
            NewEvent.of(stream, "B", binary),
            plain);

    List<Event<Payload>> events = firn.read(stream).toList();
    assertThat(events.get(0))
        .isEqualTo(
            new Event<>(
                stream,
                "A",
                Payload.of(spaced),
                new Revision(0),
                new Position(done.position().value() - 2),
                id.uuid(),
                requireNonNull(done.time()),
                List.of("a", "b"),
                Payload.of(binary),
                4_294_967_295L,
                "application/json",
                "talk",
                "cause",
                Instant.ofEpochSecond(5, 123_456_000),
                null,
                null,
                false,
                null));
    assertThat(events.subList(1, 3))
        .extracting(Event::data, Event::contentType)
        .containsExactly(
            tuple(Payload.of(binary), "application/octet-stream"),
            tuple(Payload.EMPTY, "application/json"));
    assertThat(events).allMatch(event -> event.occurrence().isEmpty());
    assertThat(done.revision(stream)).isEqualTo(new Revision(2));
  }

  @Test
  void everyKindOfConditionCanRefuse() {
    firn.append(NewEvent.of(stream, new Closed()));
    for (Part part :
        List.of(
            plain.expect(Expect.NONE),
            plain.unlessHas(Closed.class),
            Check.of(stream, new Revision(1)),
            Unless.matches(Selection.stream(stream)),
            Unless.matches(Query.types(Closed.class)).after(new Position(0)),
            CancelSchedule.of(stream).requirePending())) {
      assertThatThrownBy(() -> firn.append(NewEvent.of("other-1", "A"), part))
          .isInstanceOf(ConflictException.class);
    }
    firn.append(
        plain,
        Unless.matches(Selection.prefix("none")),
        Unless.matches(Selection.category("none")));
    assertThat(firn.read(stream).toList()).hasSize(2);
  }

  @Test
  @SuppressWarnings("try")
  void scopesFillInWhatEventsLeaveOut() {
    firn.append(plain);
    Event<Payload> first = firn.read(stream).open().next();
    try (Correlation scope = Correlation.causedBy(first)) {
      firn.append(plain, plain.correlationId("own"), plain.causationId("own"));
      CompletableFuture.runAsync(() -> firn.append(plain), task -> new Thread(task).start()).join();
      Correlation.with("left open");
      firn.append(plain);
    }
    firn.append(plain);

    String cause = first.id().toString();
    assertThat(firn.read(stream).from(new Revision(1)).toList())
        .map(event -> event.correlationId() + "/" + event.causationId())
        .containsExactly(
            cause + "/" + cause,
            "own/" + cause,
            cause + "/own",
            "null/null",
            "left open/" + cause,
            "null/null");
  }

  @ParameterizedTest
  @CsvSource({
    "events,,a",
    "events,a,b",
    "events,b,",
    "schedule,,a",
    "schedule,a,b",
    "schedule,b,",
    "both,a,b",
    "replaced,a,b",
    "replaced,b,"
  })
  void recognisesRetriesFromAnotherContext(
      String shape, @Nullable String first, @Nullable String second) {
    firn.append(NewEvent.of("cause-1", "Caused"));
    Appended stored = appendIn(first, shape, 1, "own");
    if (shape.equals("replaced")) {
      firn.append(SetSchedule.of(stream, Due.parse("2d"), plain));
    }
    final Head head = firn.head();

    assertThat(appendIn(second, shape, 1, "own"))
        .returns(true, Appended::repeated)
        .returns(stored.position(), Appended::position);
    assertThatThrownBy(() -> appendIn(second, shape, 2, "own"))
        .isInstanceOf(IdReusedException.class);
    assertThatThrownBy(() -> appendIn(second, shape, 1, "another"))
        .isInstanceOf(IdReusedException.class);
    assertThat(firn.head()).isEqualTo(head);
  }

  @SuppressWarnings("try")
  private Appended appendIn(
      @Nullable String context, String shape, int data, String ownCorrelation) {
    List<Part> events =
        List.of(
            plain.correlationId(ownCorrelation),
            NewEvent.of(stream, "B", Json.of(data)),
            NewEvent.of(stream, "C", new byte[] {-1}));
    List<Part> parts = new ArrayList<>(shape.equals("schedule") ? List.of() : events);
    if (!shape.equals("events")) {
      parts.add(SetSchedule.of(stream, Due.parse("1d"), events));
    }
    if (context == null) {
      return firn.append(id, parts);
    }
    Event<Payload> cause = firn.read(Selection.all()).open().next();
    try (Correlation caused = Correlation.causedBy(cause);
        Correlation scope = Correlation.with(context)) {
      return firn.append(id, parts);
    }
  }

  @Test
  void recognisesMapsAndTagsInAnotherOrder() {
    Json first = Json.parse("{\"a\":\"<é>\",\"b\":[1,2]}");
    Json second = Json.parse("{\"b\":[1,2],\"a\":\"<é>\"}");
    Json other = Json.parse("{\"b\":[2,1],\"a\":\"<é>\"}");
    NewEvent retry = NewEvent.of(stream, "A", second).metadata(second).tags("y", "x");
    assertRetry(
        NewEvent.of(stream, "A", first).metadata(first).tags("x", "y"),
        retry,
        retry.tags("x"),
        retry.metadata(other),
        retry.schema(2),
        retry.contentType("text/plain"),
        NewEvent.of(stream, "A", other).metadata(first).tags("x", "y"));
  }

  @Test
  void recognisesSetsButNotListsInAnotherOrder() {
    Set<String> roles = new LinkedHashSet<>(List.of("a", "b"));
    assertRetry(
        NewEvent.of(stream, "Granted", Json.parse("{\"roles\":[\"b\",\"a\"],\"steps\":[1,2]}")),
        NewEvent.of(stream, new Granted(roles, List.of(1, 2))),
        NewEvent.of(stream, new Granted(roles, List.of(2, 1))));
  }

  @Test
  void recognisesTheTrailingZerosOfOtherLanguages() {
    Json stored = Json.parse("{\"amount\":10.0,\"at\":\"1970-01-01T00:00:00.000Z\"}");
    assertRetry(
        NewEvent.of(stream, "Paid", stored),
        NewEvent.of(stream, new Paid(BigDecimal.TEN, Instant.EPOCH)),
        NewEvent.of(stream, new Paid(BigDecimal.ONE, Instant.EPOCH)),
        NewEvent.of(stream, new Paid(BigDecimal.TEN, Instant.EPOCH.plusNanos(1))));
  }

  @Test
  void recognisesUntypedEventsEvenIfTheyAreHidden() {
    NewEvent typed = NewEvent.of(stream, new Closed());
    assertRetry(NewEvent.of(stream, "Closed").schema(1), typed, plain);
    firn.streams().truncate(stream, firn.append(plain).revision(stream));
    assertThat(firn.append(id, typed).repeated()).isTrue();
  }

  @Test
  void recognisesEventsOfAnEarlierVersion() {
    firn.append(id, NewEvent.of("purse-1", "Credited", Json.parse("{\"amount\":5}")));
    firn.definitions()
        .declareUpcaster(
            "purse",
            """
            upcaster: purse
            category: purse
            steps: [{type: Credited, from: 1, to: 2, jq: '{cents: (.amount * 100)}'}]
            """);
    assertThat(firn.append(id, NewEvent.of("purse-1", new Credited(500))).repeated()).isTrue();
    assertThatThrownBy(() -> firn.append(id, NewEvent.of("purse-1", new Credited(5))))
        .isInstanceOf(IdReusedException.class);
  }

  @Test
  void listsKeepTheirOrderWhateverEqualsSays() {
    record Routed(List<Integer> stops) {
      @Override
      public boolean equals(@Nullable Object other) {
        return other instanceof Routed;
      }

      @Override
      public int hashCode() {
        return 0;
      }
    }

    NewEvent first = NewEvent.of(stream, new Routed(List.of(1, 2)));
    assertRetry(first, first, NewEvent.of(stream, new Routed(List.of(2, 1))));
  }

  @ParameterizedTest
  @CsvSource({"1.10,1.1", "2026-03-01T12:00:00.50Z,2026-03-01T12:00:00.5Z"})
  void stringsMustBeTheSame(String text, String other) {
    record Noted(String text) {}

    NewEvent first = NewEvent.of(stream, new Noted(text)).metadata(Json.of(text));
    assertRetry(
        first,
        first,
        first.metadata(Json.of(other)),
        NewEvent.of(stream, new Noted(other)).metadata(Json.of(text)),
        NewEvent.of(stream, "Noted", Json.object().put("text", other).build())
            .metadata(Json.of(text)));
  }

  @Test
  void bytesMustBeTheSame() {
    byte[] bytes = "1.10".getBytes(UTF_8);
    byte[] other = "1.1".getBytes(UTF_8);
    NewEvent first = NewEvent.of(stream, "A", bytes).metadata(bytes);
    assertRetry(
        first,
        first,
        first.metadata(other),
        NewEvent.of(stream, "A", other).metadata(bytes),
        NewEvent.of(stream, "A", Json.parse(other)).metadata(bytes));
  }

  /** Checks the events both appended and scheduled. */
  private void assertRetry(NewEvent first, NewEvent retry, NewEvent... others) {
    CommandId scheduling = CommandId.random();
    List<Function<NewEvent, Appended>> ways =
        List.of(
            event -> firn.append(id, event),
            event -> firn.append(scheduling, SetSchedule.of(stream, Due.parse("1d"), event)));
    for (Function<NewEvent, Appended> way : ways) {
      assertThat(way.apply(first).repeated()).isFalse();
      assertThat(way.apply(retry).repeated()).isTrue();
      for (NewEvent other : others) {
        assertThatThrownBy(() -> way.apply(other), "%s", other)
            .isInstanceOf(IdReusedException.class);
      }
    }
  }
}

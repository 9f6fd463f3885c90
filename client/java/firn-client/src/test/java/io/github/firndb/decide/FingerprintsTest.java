package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.github.firndb.CommandId;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.EventType;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FingerprintsTest {
  private static final Codec CODEC = Codec.detect();

  @EventType("Payment")
  record Payment(BigDecimal amount, Instant at, Set<String> labels) {}

  record Login(String user, @JsonIgnore @Nullable String password) {}

  record Order(List<Money> lines) {}

  sealed interface Request {}

  record Deposit(int amount) implements Request {}

  @EventType("Withdraw")
  record Withdrawal(int amount) implements Request {}

  enum Freeze implements Request {
    ALL {
      @Override
      public String toString() {
        return "everything";
      }
    }
  }

  enum Thaw implements Request {
    ALL
  }

  interface Savings {
    record Deposit(int amount) {}
  }

  record Envelope(Request request) {}

  record Session(String user, @JsonIgnore @Nullable String key) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Session session && user.equals(session.user);
    }

    @Override
    public int hashCode() {
      return user.hashCode();
    }
  }

  record Sessions(Set<Session> all) {}

  static final class Money {
    public String currency = "EUR";
    int cents = 10;
  }

  @Test
  void matchesTheVectors() throws IOException {
    Json vectors = Vectors.read("fingerprints.json");
    CommandId id = CommandId.of(vectors.get("command").asString());
    for (Json vector : vectors.get("targets").asList()) {
      assertThat(Fingerprints.ofTarget(id, targetOf(vector)))
          .as("%s", vector)
          .isEqualTo(vector.get("fingerprint").asUuid());
    }
    for (Json vector : vectors.get("inputs").asList()) {
      for (String text : Vectors.texts(vector, "json")) {
        assertThat(Fingerprints.ofInput(id, Inputs.encode(Json.parse(text), CODEC)))
            .as(text)
            .isEqualTo(vector.get("fingerprint").asUuid());
      }
    }
  }

  @Test
  void queryForAllEventsHasNoItems() {
    CommandId id = CommandId.random();
    assertThat(Fingerprints.ofTarget(id, Selection.query(Query.tags("a").or(Query.all()))))
        .isEqualTo(Fingerprints.ofTarget(id, Selection.all()));
  }

  @Test
  void ignoresScaleZoneAndTheOrderOfSets() {
    OffsetDateTime at = OffsetDateTime.parse("2026-03-01T14:00:00+02:00");
    Set<String> labels = new LinkedHashSet<>(List.of("b", "a"));
    Json fields =
        Json.parse("{\"at\":\"2026-03-01T12:00:00Z\",\"amount\":100,\"labels\":[\"a\",\"b\"]}");
    Json json = Json.object().put("Payment", fields).build();
    for (Object input :
        List.of(
            new Payment(new BigDecimal("100.00"), at.toInstant(), labels),
            new Payment(new BigDecimal("1E+2"), at.toInstant(), Set.of("a", "b")),
            Map.of("Payment", Map.of("amount", 100.0, "at", at, "labels", labels)))) {
      assertThat(markOf(input)).isEqualTo(markOf(json));
      assertThat(markOf(List.of("pay", input))).isEqualTo(markOf(List.of("pay", json)));
    }
    assertThat(markOf(List.of(1, 2))).isNotEqualTo(markOf(List.of(2, 1)));
    assertThat(markOf(new byte[] {1})).isNotEqualTo(markOf(new byte[] {2}));
  }

  @Test
  void timesInRecordsAreInUtcButStringsAreKept() {
    @EventType("Booked")
    record Booked(OffsetDateTime at, List<ZonedDateTime> ends, String note) {}

    String text = "2026-03-01T14:00:00+02:00";
    OffsetDateTime at = OffsetDateTime.parse(text);
    var ends = List.of(ZonedDateTime.parse("2026-03-01T09:00:00.5+01:00[Europe/Berlin]"));
    assertThat(markOf(new Booked(at, ends, text)))
        .isEqualTo(markOf(Map.of("Booked", Map.of("at", at, "ends", ends, "note", text))));
  }

  @Test
  void refusesInputWhoseJsonMayLackSomething() {
    for (Object input :
        List.of(
            new Login("ann", "secret"),
            new Money(),
            new Order(List.of(new Money())),
            Map.of("a", new Money()),
            new Object(),
            new Session("ann", "secret"),
            new Sessions(Set.of(new Session("ann", "secret"))),
            new Envelope(new Deposit(10)),
            new Envelope(Freeze.ALL),
            Double.NaN,
            String.valueOf(Character.MIN_HIGH_SURROGATE))) {
      assertThatIllegalArgumentException()
          .as("%s", input)
          .isThrownBy(() -> markOf(input))
          .withMessageContaining("input cannot be compared")
          .withMessageNotContaining("secret");
    }
  }

  @Test
  void classesWithTheSameFieldsDiffer() {
    List<Object> requests =
        List.of(new Deposit(10), new Savings.Deposit(10), new Withdrawal(10), Freeze.ALL, Thaw.ALL);
    List<UnaryOperator<Object>> places =
        List.of(
            item -> item,
            List::of,
            Optional::of,
            item -> Map.of("a", item),
            item -> new Object[] {item});
    for (UnaryOperator<Object> place : places) {
      assertThat(requests.stream().map(place).map(FingerprintsTest::markOf))
          .doesNotHaveDuplicates();
    }
    assertThat(markOf(new Withdrawal(10)))
        .isEqualTo(markOf(Map.of("Withdraw", Map.of("amount", 10))));
    assertThat(markOf(Freeze.ALL))
        .isEqualTo(markOf(Map.of("io.github.firndb.decide.FingerprintsTest.Freeze", "ALL")));
  }

  private static Mark markOf(Object input) {
    return requireNonNull(Mark.of(Command.on("a-1").id("a").input(input), CODEC));
  }

  private static Selection targetOf(Json vector) {
    if (vector.has("stream")) {
      return Selection.stream(vector.get("stream").asString());
    }
    Query query =
        vector.get("query").asList().stream()
            .map(item -> Query.of(Vectors.texts(item, "types"), Vectors.texts(item, "tags")))
            .reduce(Query::or)
            .orElseThrow();
    return vector
        .find("category")
        .map(name -> Selection.category(name.asString()))
        .or(() -> vector.find("prefix").map(name -> Selection.prefix(name.asString())))
        .orElse(Selection.all())
        .matching(query);
  }
}

package io.github.firndb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Unless;
import io.github.firndb.json.Json;
import io.github.firndb.stream.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  record Paid(int amount) {}

  @Test
  @SuppressWarnings("NullAway")
  void nullNeverWidensSelectionsOrDropsConditions() {
    NewEvent event = NewEvent.of("a-1", "A");
    List<Supplier<?>> calls =
        List.of(
            () -> Selection.stream(null),
            () -> Selection.category(null),
            () -> Selection.prefix(null),
            () -> Selection.query(null),
            () -> Query.tags("a", null),
            () -> event.expect(null),
            () -> event.id(null),
            () -> Unless.matches(Query.all()).after(new Position(1), null),
            () -> Limits.NONE.maxAge(null));
    assertThat(calls).allSatisfy(call -> assertThatNullPointerException().isThrownBy(call::get));
  }

  @Test
  void emptyNeverMeansEverything() {
    List<Supplier<?>> calls =
        List.of(
            () -> Query.tags(),
            () -> Query.of(Set.of(), Set.of()),
            () -> Query.all().tagged(),
            () -> NewEvent.of("a-1", "A").unlessHas(new String[0]),
            () -> Limits.NONE.maxCount(0),
            () -> Limits.NONE.maxAge(Duration.ZERO));
    assertThat(calls)
        .allSatisfy(call -> assertThatIllegalArgumentException().isThrownBy(call::get));
    assertThatIllegalStateException()
        .isThrownBy(() -> Selection.query(Query.tags("a")).matching(Query.all()));
  }

  @Test
  void namesAreUnicodeAndNotEmpty() {
    List<Function<String, ?>> uses =
        List.of(
            Selection::stream,
            Selection::category,
            Selection::prefix,
            Query::tags,
            CommandId::of,
            CancelSchedule::of,
            name -> NewEvent.of(name, "A"));
    String emoji = "😀";
    for (Function<String, ?> use : uses) {
      assertThat(use.apply(emoji)).isNotNull();
      for (String name : List.of("", emoji.substring(0, 1), emoji.substring(1))) {
        assertThatIllegalArgumentException().isThrownBy(() -> use.apply(name));
      }
    }
  }

  @Test
  void typedEventsRefuseOtherValues() {
    for (Object wrong :
        List.of(
            Map.of(),
            List.of(new Paid(1)),
            Json.of(1),
            Paid.class,
            new byte[1],
            "Paid",
            CancelSchedule.of("a"))) {
      assertThatIllegalArgumentException().isThrownBy(() -> NewEvent.of("a-1", wrong));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NewEvent.of("a-1", new Paid(1)).schema(2));
  }

  @Test
  void arraysAndListsAreCopied() {
    byte[] bytes = {1};
    List<String> tags = new ArrayList<>(List.of("a"));
    NewEvent event = NewEvent.of("a-1", "A", bytes).metadata(bytes).tags(tags);
    bytes[0] = 2;
    tags.clear();
    assertThat(event)
        .isEqualTo(NewEvent.of("a-1", "A", new byte[] {1}).metadata(new byte[] {1}).tags("a"));

    Payload payload = Payload.of(bytes);
    payload.bytes()[0] = 3;
    assertThat(payload.bytes()).containsExactly(2);
  }

  @Test
  void queriesCombine() {
    assertThat(Query.types(Paid.class).or(Query.all()).tagged("a", "b", "c"))
        .isEqualTo(Query.of(List.of("Paid"), Set.of("c", "a", "b")).or(Query.tags("a", "b", "c")));
  }

  @Test
  void onlyCanonicalUuidsStandForThemselves() {
    CommandId id = CommandId.random();
    assertThat(CommandId.of(id.toString().toUpperCase(Locale.ROOT))).isEqualTo(id);
    assertThat(CommandId.of("1-1-1-1-1")).isNotEqualTo(CommandId.of("01-1-1-1-1"));
  }
}

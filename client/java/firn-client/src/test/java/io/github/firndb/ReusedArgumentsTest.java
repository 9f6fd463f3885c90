package io.github.firndb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.EventType;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.json.Json;
import io.github.firndb.sql.Sql;
import io.github.firndb.testing.FirnExtension;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The caller changes an argument as soon as the method that took it has returned. */
class ReusedArgumentsTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String stream = "a-" + UUID.randomUUID();

  @EventType
  public static final class Counted {
    public int count;

    @JsonCreator
    public Counted(@JsonProperty("count") int count) {
      this.count = count;
    }
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Packed(List<Counted> items, Map<String, Integer> sizes, int[] codes) {}

  /** Its id alone makes it equal, and a getter fills its list. */
  public static final class Line {
    public String id;
    private long amount;
    private @Nullable List<String> notes;

    @JsonCreator
    public Line(
        @JsonProperty("id") String id,
        @JsonProperty("amount") long amount,
        @JsonProperty("notes") @Nullable List<String> notes) {
      this.id = id;
      this.amount = amount;
      this.notes = notes;
    }

    public long getAmount() {
      return amount;
    }

    public void setAmount(long amount) {
      this.amount = amount;
    }

    public List<String> getNotes() {
      if (notes == null) {
        notes = new ArrayList<>();
      }
      return notes;
    }

    public void setNotes(List<String> notes) {
      this.notes = notes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Line line && line.id.equals(id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  record Billed(Line line) {}

  @Test
  void changeThatKeepsTheHashCodeIsRefused() {
    var line = new Line("Aa", 0, null);
    List<Runnable> changes =
        List.of(() -> line.setAmount(-1), () -> line.setAmount(7), () -> line.id = "BB");
    for (Runnable change : changes) {
      NewEvent event = NewEvent.of(stream, new Billed(line));
      change.run();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> firn.append(event))
          .withMessageContaining("NewEvent.of has changed");
    }
  }

  @Test
  void getterMayFillItsField() {
    NewEvent event = NewEvent.of(stream, new Billed(new Line("Aa", 0, null)));
    firn.append(event);
    firn.append(event);
    assertThat(firn.read(stream).toList()).hasSize(2);
  }

  @Test
  void loopMayReuseOneObject() {
    var packed = new Packed(List.of(new Counted(0)), Map.of(), new int[1]);
    for (int i = 0; i < 200; i++) {
      packed.codes()[0] = i;
      firn.append(NewEvent.of(stream, packed));
    }
    assertThat(firn.read(stream).as(Packed.class).toList())
        .map(event -> event.data().codes()[0])
        .containsExactlyElementsOf(IntStream.range(0, 200).boxed().toList());
  }

  @Test
  void untypedArgumentsAreCopied() {
    var map = new HashMap<>(Map.of("n", 1));
    var tags = new ArrayList<>(List.of("a"));
    byte[] bytes = {'1'};
    Object[] arguments = {1};
    final NewEvent json = NewEvent.of(stream, "A", Json.of(map)).tags(tags).metadata(bytes);
    final NewEvent binary = NewEvent.of(stream, "A", bytes).tags(tags).metadata(Json.of(map));
    final Query query = Query.of(List.of("A"), tags);
    final Sql sql = firn.sql("SELECT ? AS n", arguments);
    map.put("n", 2);
    tags.set(0, "b");
    bytes[0] = '2';
    arguments[0] = 2;

    firn.append(json, binary);
    assertThat(firn.read(Selection.stream(stream).matching(query)).toList())
        .map(event -> event.data() + " " + event.metadata())
        .containsExactly("{\"n\":1} 1", "1 {\"n\":1}");
    assertThat(sql.rows().single().getInt("n")).isEqualTo(1);
  }

  @Test
  void typedDataThatHasChangedIsRefused() {
    var counted = new Counted(0);
    var packed = new Packed(new ArrayList<>(List.of(counted)), new HashMap<>(), new int[1]);
    List<Runnable> changes =
        List.of(
            () -> counted.count++,
            () -> packed.items().add(counted),
            () -> packed.sizes().put("a", 1),
            () -> packed.sizes().put("a", 2),
            () -> packed.codes()[0]++);
    for (Runnable change : changes) {
      NewEvent event = NewEvent.of(stream, packed);
      change.run();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> firn.append(event.tags("a")))
          .withMessageContaining("NewEvent.of has changed");
    }

    // An object may be changed between appends, and an event may be appended twice.
    for (counted.count = 1; counted.count <= 2; counted.count++) {
      NewEvent event = NewEvent.of(stream, counted);
      firn.append(event, event);
    }
    assertThat(firn.read(stream).as(Counted.class).toList())
        .map(event -> event.data().count)
        .containsExactly(1, 1, 2, 2);
  }

  @Test
  void inputThatHasChangedIsRefused() {
    var input = new HashMap<>(Map.of("amount", 10));
    Command command = Command.on(stream).id(stream).input(input);
    input.put("amount", 99);
    var decider = Decider.of(() -> 0, (n, _) -> n + 1);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> firn.decide(command, decider, _ -> List.of(NewEvent.of(stream, "A"))))
        .withMessageContaining("Command.input has changed");
  }
}

package io.github.firndb.decide;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.github.firndb.CommandId;
import io.github.firndb.Position;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.EventType;
import io.github.firndb.error.DecodeException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.TombstonedException;
import io.github.firndb.group.Group;
import io.github.firndb.group.NotNowException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Slips are named, and correct programs are met with silence. */
class SlipsTest extends StoreTestBase {
  @EventType("Deposit")
  record Deposit(int amount) {}

  @EventType("Withdraw")
  record Withdraw(int amount) {}

  @EventType("Transfer")
  record Transfer(Deposit first) {}

  record UndeclaredDeposit(int amount) {}

  record UndeclaredWithdraw(int amount) {}

  record Line(int cents, @Nullable Integer limit) {}

  record Order(@JsonProperty("lines") List<Line> items) {}

  record Seats(int n) {}

  private static final List<Object> BOTH = List.of(new Deposit(10), new Withdraw(10));
  private static final Map<String, Object> INPUTS =
      Map.ofEntries(
          entry("plain", Map.of("amount", 10)),
          entry("spelt", spelt("Deposit")),
          entry("deposit", new Deposit(10)),
          entry("withdraw", new Withdraw(10)),
          entry("undeclared deposit", new UndeclaredDeposit(10)),
          entry("undeclared withdraw", new UndeclaredWithdraw(10)),
          entry("list", BOTH),
          entry("map", Map.of("step", new Withdraw(10))),
          entry("transfer", new Transfer(new Deposit(10))),
          // Java refuses a field of several classes unless its JSON tells them apart.
          entry("batch", Map.of("Batch", Map.of("steps", BOTH))));

  @Test
  void inputVectors() throws IOException {
    Json vectors = Vectors.read("inputs.json");
    CommandId id = CommandId.of(vectors.get("command").asUuid());
    for (Json vector : vectors.get("inputs").asList()) {
      Object input = requireNonNull(INPUTS.get(vector.get("input").asString()));
      assertThat(Inputs.encode(input, Codec.detect())).isEqualTo(vector.get("form"));
      if (vector.get("input").asString().equals("batch")) {
        continue; // its class is spelt out
      }
      Command command = Command.on(stream).id(id).input(input);
      Mark mark = requireNonNull(Mark.of(command, Codec.detect()));
      InputForms forms = InputForms.of(mark, input, Codec.detect());
      assertThat(forms == null ? mark.input() : forms.fingerprint())
          .isEqualTo(vector.get("fingerprint").asUuid());
    }
  }

  @Test
  void retryVectors() throws IOException {
    int count = 0;
    for (Json vector : Vectors.read("inputs.json").get("retries").asList()) {
      String id = name + "-" + count++;
      String want = vector.get("want").asString();
      decide(id, vector.get("first"));
      if (want.equals("id-reused")) {
        assertThatThrownBy(() -> decide(id, vector.get("then")))
            .isInstanceOf(IdReusedException.class);
      } else {
        assertThat(decide(id, vector.get("then")).repeated()).isTrue();
      }
      assertThat(warnings).as(vector.toString()).hasSize(want.equals("assumed") ? 1 : 0);
      warnings.clear();
    }
  }

  @Test
  void stateMayHaveNewFields() {
    assertThat(lineOf(Map.of("cents", 5, "tax", 1))).isEqualTo(new Line(5, null));
    assertThatThrownBy(() -> lineOf(Map.of("cents", 5, "limt", 1)))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining("/lines/0/limt");
    assertThatThrownBy(() -> lineOf(Map.of("amount", 5))).hasMessageContaining("/lines/0/cents");
  }

  @Test
  void stateOrInitial() {
    String fold =
        "{fold: %s, category: %s, initial: {n: 10}, on: {A: .n -= 1}}".formatted(name, name);
    firn.definitions().declareFold(name, fold);
    Position before = firn.head().position();
    firn.append(numbered(stream, 1), numbered(other, 1));
    var read = firn.streams().state(stream).orInitial().as(Seats.class);
    assertThat(read.get().state().n()).isEqualTo(9);
    assertThat(read.at(before).get().state().n()).isEqualTo(10);
    firn.streams().delete(stream);
    assertThat(read.get().state().n()).isEqualTo(10);
    assertThatThrownBy(read.fold("saets")::get).isInstanceOf(NotFoundException.class);
    firn.streams().tombstone(other);
    assertThatThrownBy(firn.streams().state(other).orInitial()::get)
        .isInstanceOf(TombstonedException.class);
  }

  @Test
  void notNowSpendsNoAttempt() {
    firn.groups().declare(Group.named(name).category(name).maxAttempts(1));
    fill(1);
    List<Integer> attempts = new CopyOnWriteArrayList<>();
    firn.groups()
        .work(
            name,
            delivery -> {
              attempts.add(delivery.attempt());
              if (attempts.size() < 3) {
                throw new NotNowException(Duration.ofMillis(1));
              }
            });
    assertThat(firn.groups().waitFor(name)).isZero();
    assertThat(attempts).containsExactly(1, 1, 1);
    assertThat(warnings).isEmpty();
  }

  private static Json spelt(String type) {
    return Json.of(Map.of(type, Map.of("amount", 10)));
  }

  private Appended decide(String id, Json input) {
    String type = input.asString().endsWith("withdraw") ? "Withdrawn" : "Deposited";
    Command command = Command.on(id).id(id).input(requireNonNull(INPUTS.get(input.asString())));
    return write(command, NewEvent.of(id, type));
  }

  private Line lineOf(Map<String, Integer> fields) {
    Json data = Json.of(Map.of("why", Map.of("a", List.of(1)), "lines", List.of(fields)));
    firn.append(NewEvent.of(stream, "Set", data));
    return firn.streams().state(stream).as(Order.class).get().state().items().get(0);
  }
}

package io.github.firndb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Payload;
import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.decide.Decider;
import io.github.firndb.decide.Fold;
import io.github.firndb.error.DecodeException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GivenTest {
  record Paid(BigDecimal amount) {}

  record Tally(int n) {}

  private static final Decider<BigDecimal, Paid> TOTAL =
      Decider.of(
          Paid.class, () -> BigDecimal.ZERO, (total, event) -> total.add(event.data().amount()));

  @Test
  void comparesWhatTheDecisionReturns() {
    Outcome outcome =
        Given.events(
                TOTAL, paid("0.10"), NewEvent.of("a-1", "Paid", Json.parse("{\"amount\":0.20}")))
            .when(total -> List.of(NewEvent.of("a-1", new Paid(total))));
    outcome.then(paid("0.30"));
    assertFails(() -> outcome.then(paid("0.31")));
    assertFails(() -> outcome.then(paid("0.30").tags("t")));
    assertFails(() -> outcome.then(paid("0.30"), CancelSchedule.of("k")));
    assertFails(outcome::then);
    assertFails(() -> outcome.thenThrows(RuntimeException.class));
  }

  @Test
  void comparesWhatTheDecisionThrows() {
    Outcome outcome =
        Given.events(TOTAL)
            .when(
                total -> {
                  throw new IllegalStateException("no funds");
                });
    assertThat(outcome.thenThrows(IllegalStateException.class, "funds")).hasMessage("no funds");
    assertFails(outcome::then);
    assertFails(() -> outcome.thenThrows(IllegalStateException.class, "closed"));
    assertFails(() -> outcome.thenThrows(ArithmeticException.class));
  }

  @Test
  void unreadablePastIsNoRejection() {
    assertThatThrownBy(
            () -> Given.events(TOTAL, NewEvent.of("a-1", "Payed")).when(total -> List.of()))
        .isInstanceOf(DecodeException.class);
  }

  @Test
  void numbersEventsAndGivesEachCaseItsOwnState() {
    Decider<StringBuilder, Payload> places =
        Decider.of(
            StringBuilder::new,
            (text, event) ->
                text.append(event.revision() + "@" + event.position() + event.metadata() + " "));
    Given<StringBuilder> given =
        Given.events(
            places, paid("1"), NewEvent.of("b-1", "B").metadata(Json.parse("{}")), paid("2"));
    given.state().append("changed");
    assertThat(given.state()).hasToString("0@1 0@2{} 1@3 ");
  }

  @Test
  void matchesTheVectorsOfDeclaredFolds(@TempDir Path definitions) throws IOException {
    Json vectors = Json.parse(Files.readAllBytes(Path.of("../../scenarios/vectors/given.json")));
    Files.writeString(definitions.resolve("tally.yaml"), vectors.get("definitions").asString());
    Fold<Tally> fold = Fold.named("tally", Tally.class);
    for (Json vector : vectors.get("cases").asList()) {
      NewEvent[] past =
          vector.get("past").asList().stream()
              .map(event -> NewEvent.of("tally-1", event.get("type").asString(), event.get("data")))
              .toArray(NewEvent[]::new);
      assertThat(Given.events(fold, definitions, "tally-1", past).state())
          .isEqualTo(new Tally(vector.get("state").get("n").asInt()));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Given.events(fold, definitions, "a-l", paid("1")))
        .withMessageContaining("name one of [a-1]");
  }

  private static NewEvent paid(String amount) {
    return NewEvent.of("a-1", new Paid(new BigDecimal(amount)));
  }

  private static void assertFails(Runnable check) {
    assertThatThrownBy(check::run).isInstanceOf(AssertionError.class);
  }
}

package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.append.Appended;
import io.github.firndb.append.Part;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.decide.Fold;
import io.github.firndb.error.FirnException;
import io.github.firndb.json.Json;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One {@code decide} step. */
final class DecideStep {
  private final Arguments in;
  private final Consumer<Json> otherClient;
  private final Queue<Json> meanwhile;
  private final Queue<Json> beforeAppend;
  private final List<Part> parts;
  private final Optional<Json> allowedStates;
  private final int most;
  private @Nullable Integer lastState;
  private int decisions;

  DecideStep(Arguments in, Consumer<Json> otherClient) {
    this.in = in;
    this.otherClient = otherClient;
    meanwhile = new ArrayDeque<>(in.list("meanwhile"));
    beforeAppend = new ArrayDeque<>(in.list("before_append"));
    parts = Parts.of(in);
    allowedStates = in.find("states");
    most = in.number("most", Integer.MAX_VALUE);
    in.flag("across"); // only Go has a decide whose id counts in one stream
  }

  Json run(Firn firn) {
    Command command = Command.on(in.selection()).id(in.text("command_id"));
    command = in.has("input") ? command.input(Json.parse(in.text("input"))) : command;
    command = in.flag("last") ? command.lastEventOnly() : command;
    command =
        in.has("conflicts_with") ? command.conflictsWith(in.texts("conflicts_with")) : command;
    Appended appended =
        in.has("fold")
            ? firn.decide(command, fold(), state -> decide(state.get("n").asInt()))
            : firn.decide(command, decider(), this::decide);
    assertThat(meanwhile).as("steps that have not run").isEmpty();
    assertThat(beforeAppend).as("steps that have not run").isEmpty();
    return Results.of(appended).toBuilder()
        .put("state", Json.of(lastState))
        .put("decisions", decisions)
        .build();
  }

  private Fold<Json> fold() {
    Fold<Json> fold = Fold.named(in.text("fold"));
    return in.flag("refuse_partial")
        ? fold.onPartial(
            state -> {
              throw refusal();
            })
        : fold;
  }

  private Decider<Integer, Payload> decider() {
    Decider<Integer, Payload> decider = Decider.of(() -> 0, this::evolve);
    return in.flag("refuse_partial")
        ? decider.onPartial(
            state -> {
              throw refusal();
            })
        : decider;
  }

  private int evolve(int count, Event<Payload> event) {
    interfere(meanwhile);
    return in.flag("last") ? event.data().json().get("n").asInt() : count + 1;
  }

  private List<Part> decide(int state) {
    interfere(meanwhile); // if no event was folded here
    interfere(beforeAppend);
    decisions++;
    lastState = state;
    allowedStates.ifPresent(allowed -> assertThat(allowed.asList()).contains(Json.of(state)));
    if (state >= most) {
      throw refusal();
    }
    return parts;
  }

  private void interfere(Queue<Json> steps) {
    while (!steps.isEmpty()) {
      Json step = steps.remove();
      // Its exception must not pass for the one that this step expects.
      assertThat(catchThrowable(() -> otherClient.accept(step))).as("%s", step).isNull();
    }
  }

  private static FirnException refusal() {
    return new FirnException("as the scenario says", Json.of(Map.of("kind", "refused")));
  }
}

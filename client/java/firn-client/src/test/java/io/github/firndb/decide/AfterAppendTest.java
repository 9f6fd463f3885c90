package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.erasure.EraseRequest;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Due;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What fails once a node has stored a change must not look like a refusal. */
class AfterAppendTest extends StoreTestBase {
  private final NewEvent event = numbered(stream, 1);

  @ParameterizedTest
  @ValueSource(strings = {"writes", "time", "schedules", "last_unchecked"})
  void garbledResultIsUnknown(String field) throws IOException {
    try (Relay relay = garbling("append", field)) {
      UnknownOutcomeException unknown = unknownOf(() -> relay.client.append(event));
      assertThat(unknown.ids()).isEqualTo(firn.read(stream).stream().map(Event::id).toList());
      assertThat(firn.append(requireNonNull(unknown.commandId()), event).repeated()).isTrue();
    }
  }

  @Test
  void garbledResultOfDecisionIsUnknown() throws IOException {
    try (Relay relay = garbling("append", "writes")) {
      assertThat(unknownOf(() -> decide(relay.client, Command.on(stream))).ids())
          .isEqualTo(firn.read(stream).stream().map(Event::id).toList());
    }
  }

  @Test
  void garbledResultOfErasureIsUnknown() throws IOException {
    firn.append(event);
    try (Relay relay = garbling("erase", "id")) {
      EraseRequest request = EraseRequest.ofStream(stream);
      assertThat(unknownOf(() -> relay.client.erasures().erase(request)).commandId()).isNotNull();
    }
  }

  /** After a repeated append, decide asks the node what it has compared. */
  @Test
  void interruptAfterRepeatedDecisionIsUnknown() throws IOException {
    Command command = Command.on(stream).id(name).input(1);
    Thread caller = Thread.currentThread();
    var hasAppended = new AtomicBoolean();
    try (var relay =
        new Relay(
            store.server(),
            (route, answer) -> {
              if (hasAppended.getAndSet(route.equals("append"))) {
                caller.interrupt();
              }
              return hasAppended.get() ? answer.toBuilder().put("repeated", true).build() : answer;
            })) {
      UnknownOutcomeException unknown = unknownOf(() -> decide(relay.client, command));
      assertThat(Thread.interrupted()).isTrue();
      assertThat(unknown.ids()).containsExactly(CommandId.of(name).eventId(0));
    }
  }

  @Test
  void listenersErrorIsOnlyLogged() {
    var schedule = SetSchedule.of(name, Due.parse("1d"), event.unlessHas("A"));
    try (Firn client =
        store
            .server()
            .clientBuilder()
            .onWarning(warning -> {
              warnings.add(warning.kind());
              throw new AssertionError(warning);
            })
            .build()) {
      assertThat(client.append(event, schedule).doomed()).hasSize(1);
      assertThat(warnings).containsExactly("doomed_schedule");
    }
  }

  private void decide(Firn client, Command command) {
    client.decide(command, COUNTER, count -> List.of(event));
  }

  private static Relay garbling(String garbledRoute, String field) throws IOException {
    return new Relay(
        store.server(),
        (route, answer) ->
            route.equals(garbledRoute)
                ? answer.toBuilder().put(field, Json.of(true)).build()
                : answer);
  }

  private static UnknownOutcomeException unknownOf(Runnable call) {
    return requireNonNull(catchThrowableOfType(UnknownOutcomeException.class, call::run));
  }
}

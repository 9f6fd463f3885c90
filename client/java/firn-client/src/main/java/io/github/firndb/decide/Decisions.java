package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.append.Appended;
import io.github.firndb.internal.http.Session;

/** Runs commands. Applications call {@code Firn.decide} instead. */
public final class Decisions {
  private Decisions() {}

  /** Runs a command in its stream's turn; called by Firn. */
  public static <S> Appended decide(
      Session session, Command command, StateSource<S> source, Decision<S> decision) {
    Execution<S> execution =
        new Execution<>(
            session,
            requireNonNull(command, "command"),
            requireNonNull(source, "state"),
            requireNonNull(decision, "decision"));
    String stream = command.target.stream();
    if (stream == null) {
      return execution.run(() -> {});
    }
    Queues queues = session.shared(Queues.class, () -> new Queues(System::nanoTime));
    try (Queues.Place place = queues.join(stream)) {
      return execution.run(() -> place.awaitTurn(session.timeout()));
    }
  }
}

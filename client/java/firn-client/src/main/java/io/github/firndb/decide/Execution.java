package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.Position;
import io.github.firndb.Warning;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.error.PartialRepeatException;
import io.github.firndb.error.ProgramException;
import io.github.firndb.error.TombstonedException;
import io.github.firndb.internal.Appender;
import io.github.firndb.internal.Heads;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.PartEncoder;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One call of decide: load, decide and append, again after a conflict. */
final class Execution<S> {
  private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Session session;
  private final Command command;
  private final Loader<S> loader;
  private final Decision<S> decision;
  private final CommandId id;

  // Both are null unless the caller has given an id.
  private final @Nullable EarlierCommand earlier;

  // What earlier tries have found out.
  private @Nullable FirnException conflict;
  private long positionAtConflict;
  private boolean isLastMatchHidden;

  Execution(Session session, Command command, StateSource<S> source, Decision<S> decision) {
    this.session = session;
    this.command = command;
    this.loader = Loader.of(session, command, source);
    this.decision = decision;
    this.id = command.id == null ? CommandId.random() : command.id;
    Mark mark = Mark.of(command, session.codec());
    this.earlier =
        mark == null ? null : new EarlierCommand(session, mark, command, this::decideBefore);
  }

  Appended run(Runnable awaitTurn) {
    for (long attempt = 1; ; attempt++) {
      awaitTurn.run();
      long began = System.nanoTime();
      Optional<Appended> result = tryOnce(attempt);
      if (result.isPresent()) {
        return result.get();
      }
      // Without a random pause, all who have lost would meet again.
      long limit =
          Math.min((System.nanoTime() - began) << Math.min(attempt - 1, 10), PAUSE_MAX_NANOS);
      session.sleep(Duration.ofNanos(ThreadLocalRandom.current().nextLong(limit + 1)));
    }
  }

  /** Returns nothing if another try is due. */
  private Optional<Appended> tryOnce(long attempt) {
    Loaded<S> loaded;
    try {
      loaded = load().partialIf(isLastMatchHidden);
    } catch (ProgramException unreadable) { // a stored command needs no state
      return Optional.of(firstResult(/* hasState= */ false).orElseThrow(() -> unreadable));
    } catch (OvertakenException overtaken) {
      Optional<Appended> first = firstResult(/* hasState= */ true);
      if (first.isEmpty() && attempt >= command.tries) {
        throw new ConflictException(
            "the events of %s changed while they were loaded, in attempt %s; decide again: %s"
                .formatted(command.target, attempt, overtaken.getMessage()));
      }
      return first;
    }
    // After the load: if the command is not found now, the state cannot contain its events.
    return firstResult(/* hasState= */ true)
        .or(() -> decideAndAppend(loaded, attempt))
        .map(result -> result.withPartial(loaded.partial()));
  }

  private Loaded<S> load() throws OvertakenException {
    return command.conflictingTypes.isEmpty()
        ? loader.load(null)
        : ConflictingTypes.load(session, command, loader);
  }

  private Optional<Appended> firstResult(boolean hasState) {
    return earlier == null ? Optional.empty() : earlier.find(hasState);
  }

  private Optional<Appended> decideAndAppend(Loaded<S> loaded, long attempt) {
    // A conflict is thrown only here, once it is clear that no copy of the command has caused it.
    boolean givesUp = attempt > command.tries || wouldConflictAgain(loaded);
    if (conflict != null && givesUp) {
      throw conflict;
    }
    reportUnhandledLoss(loaded);
    List<Part> parts = decide(loaded);
    if (parts.isEmpty()) {
      Position head = Heads.read(session, null).position();
      return Optional.of(
          new Appended(
              head,
              null,
              /* repeated= */ false,
              Map.of(),
              Map.of(),
              loaded.partial(),
              /* hidden= */ false,
              Map.of()));
    }
    if (earlier != null
        && parts.stream().anyMatch(part -> part instanceof NewEvent event && event.id() != null)) {
      throw new IllegalArgumentException(
          "the decision set an event id, but ids derive from the command's id; omit the event's");
    }
    return append(parts, loaded);
  }

  /** No retry cures a condition of the decision's own, unless the state has changed. */
  private boolean wouldConflictAgain(Loaded<S> loaded) {
    return conflict instanceof ConflictException failed
        && loaded.position() == positionAtConflict
        && !loaded.guard().caused(failed);
  }

  private Optional<Appended> append(List<Part> parts, Loaded<S> loaded) {
    Json lastMatch = lastMatchCondition(loaded);
    Map<String, String> mark = earlier == null ? Map.of() : earlier.mark().fields();
    Json fields = Json.of(mark).toBuilder().put("last", lastMatch).build();
    try {
      List<Part> guarded = loaded.guard().protect(parts);
      return Optional.of(Appender.appendMarked(session, guarded, id, fields, this::checkRepeat));
    } catch (ProgramException e) {
      if (lastMatch == null || loader.partialHandler() == null) {
        throw e;
      }
      isLastMatchHidden = true;
      return Optional.empty();
    } catch (ConflictException | OtherHistoryException e) {
      conflict = e;
      positionAtConflict = loaded.position();
      return Optional.empty();
    } catch (IdReusedException | PartialRepeatException e) { // a copy may have been faster
      return Optional.of(firstResult(/* hasState= */ true).orElseThrow(() -> e));
    }
  }

  private void checkRepeat(Appended appended) {
    if (earlier != null && appended.repeated()) {
      earlier.warnIfUnchecked(appended);
    }
  }

  /** Asks the node to check that no hidden match follows the event that was decided on. */
  private @Nullable Json lastMatchCondition(Loaded<S> loaded) {
    Unless condition = loaded.guard().condition();
    if (!command.lastEventOnly || condition == null || loaded.partial()) {
      return null;
    }
    return PartEncoder.condition(condition.after(new Position(loaded.position())));
  }

  private List<Part> decide(Loaded<S> loaded) {
    S state = loaded.state();
    UnaryOperator<S> onPartial = loader.partialHandler();
    if (loaded.partial() && onPartial != null) {
      state = onPartial.apply(state);
    }
    return List.copyOf(
        requireNonNull(
            decision.decide(state),
            "the decision returned null; return List.of() to append nothing"));
  }

  private List<Part> decideBefore(Position position) {
    Loaded<S> loaded;
    try {
      loaded = loader.load(Params.point(new Position(position.value() - 1)));
    } catch (OvertakenException | ProgramException | TombstonedException noState) {
      return List.of();
    }
    try {
      return decide(loaded);
    } catch (CancellationException notRejected) {
      throw notRejected;
    } catch (Exception rejected) { // Kotlin and Lombok can throw checked exceptions here
      return List.of();
    }
  }

  private void reportUnhandledLoss(Loaded<S> loaded) {
    String stream = command.target.stream();
    if (loaded.partial() && loader.partialHandler() == null) {
      if (command.lastEventOnly) { // a sequence that starts again would issue its numbers twice
        throw new ProgramException(
            "the last event of \""
                + stream
                + "\" is truncated or has expired, so its state is unknown;"
                + " set onPartial on the Decider to choose a state",
            Json.object().put("stream", stream).build());
      }
      session.warn(
          new Warning(
              "partial_state",
              "decide loaded \""
                  + stream
                  + "\" without its truncated or expired events; set onPartial on the Decider"
                  + " or the Fold to accept or reject such a state"));
    }
  }
}

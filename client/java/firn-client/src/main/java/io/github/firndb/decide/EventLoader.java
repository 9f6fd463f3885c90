package io.github.firndb.decide;

import io.github.firndb.Event;
import io.github.firndb.Expect;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Folds events from one state of the store, however many pages they fill. */
final class EventLoader<S, E> implements Loader<S> {
  private final Session session;
  private final Command command;
  private final Decider<S, E> decider;
  private final EventClasses<E> classes;

  /** The result of folding all pages. */
  private record Folded<T>(T state, @Nullable Event<Payload> lastEvent, Json lastPage) {}

  EventLoader(Session session, Command command, Decider<S, E> decider) {
    this.session = session;
    this.command = command;
    this.decider = decider;
    this.classes = EventClasses.of(decider.eventClass(), session.codec());
    for (String type : command.conflictingTypes) {
      if (!classes.accepts(type)) {
        throw new IllegalArgumentException(
            "conflictsWith names \"%s\", but %s has no such type; correct it, or add its class"
                .formatted(type, decider.eventClass().getSimpleName()));
      }
    }
  }

  @Override
  public @Nullable UnaryOperator<S> partialHandler() {
    return decider.partialHandler();
  }

  @Override
  public Loaded<S> load(@Nullable String at) throws OvertakenException {
    Call read =
        Call.get("events")
            .params(Params.selection(command.target))
            .param("at", at)
            .param("base64", true);
    if (command.lastEventOnly) {
      read = read.param("backwards", true).param("limit", 1);
    }
    String stream = command.target.stream();
    return stream == null ? loadQuery(read) : loadStream(read, stream, at);
  }

  private Loaded<S> loadQuery(Call read) throws OvertakenException {
    Json first = session.call(read);
    Folded<S> folded = fold(read, first);
    Position after = new Position(folded.lastPage().get("after").asLong());
    Unless unchanged = Unless.matches(command.target).after(after, first.get("history").asUuid());
    Event<Payload> last = folded.lastEvent();
    return new Loaded<>(
        folded.state(), Guard.of(unchanged), last == null ? 0 : last.position().value());
  }

  private Loaded<S> loadStream(Call read, String stream, @Nullable String at)
      throws OvertakenException {
    Json first;
    try {
      first = session.call(read);
    } catch (NotFoundException | DeletedException absent) {
      return new Loaded<>(decider.initialState(), Guard.of(stream, Expect.NONE), 0);
    }
    Folded<S> folded = fold(read, first);
    boolean partial = first.get("partial").asBoolean();
    Event<Payload> last = folded.lastEvent();
    if (last != null) {
      return new Loaded<>(
              folded.state(), Guard.of(stream, last.revision()), last.position().value())
          .partialIf(partial && !command.lastEventOnly);
    }
    // All events are truncated or expired, so only the stream knows its revision.
    Json info = continueLoad(Call.get("stream").param("stream", stream).param("at", at));
    if (info.get("events").asLong() > 0) {
      throw new OvertakenException("the stream has new events");
    }
    Revision revision = new Revision(info.get("revision").asLong());
    return new Loaded<>(folded.state(), Guard.of(stream, revision), 0).partialIf(partial);
  }

  private Folded<S> fold(Call read, Json first) throws OvertakenException {
    S state = decider.initialState();
    Event<Payload> last = null;
    Json page = first;
    while (true) {
      for (Json item : page.get("events").asList()) {
        Event<Payload> event = Events.parse(item);
        if (command.loadsWholeStream()
            && last != null
            && event.revision().value() != last.revision().value() + 1) {
          throw new OvertakenException(
              "revision " + event.revision() + " follows " + last.revision());
        }
        if (event.fault() != null) {
          throw Events.faultOf(event);
        }
        state = decider.evolve(state, classes.decode(event));
        last = event;
      }
      if (command.lastEventOnly || !page.get("more").asBoolean()) {
        return new Folded<>(state, last, page);
      }
      // With a pin, a node answers as of the first page, or with a conflict.
      page =
          continueLoad(
              read.param("history", first.get("history").asString())
                  .param("pin", page.get("pin").asString())
                  .param("from", page.get("next").asString()));
    }
  }

  private Json continueLoad(Call call) throws OvertakenException {
    try {
      return session.call(call);
    } catch (ConflictException | OtherHistoryException | DeletedException | NotFoundException e) {
      throw new OvertakenException(e);
    }
  }
}

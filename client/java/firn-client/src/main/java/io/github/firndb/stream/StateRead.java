package io.github.firndb.stream;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.States;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;

/**
 * A prepared read of a stream's state. Each option returns a copy.
 *
 * @param <S> the class of the state
 */
public final class StateRead<S> {
  private final Session session;
  private final String stream;
  private final Class<S> type;
  private final Call call;
  private final boolean orInitial;

  StateRead(Session session, String stream, Class<S> type, Call call, boolean orInitial) {
    this.orInitial = orInitial;
    this.session = session;
    this.stream = stream;
    this.type = type;
    this.call = call;
  }

  /** Decodes the state into a class. */
  public <T> StateRead<T> as(Class<T> type) {
    return new StateRead<>(session, stream, requireNonNull(type, "type"), call, orInitial);
  }

  /** Uses the fold with this name. */
  public StateRead<S> fold(String name) {
    return with("fold", Names.require(name, "fold name"));
  }

  /** Reads the state as it was at this point. */
  public StateRead<S> at(Point at) {
    return with("at", Params.point(at, stream)).with("at point", at);
  }

  /** Folds the events that had occurred by the time of {@link #at}, whenever they were recorded. */
  public StateRead<S> occurred() {
    return with("occurred", true);
  }

  /** Gives a stream that is new or deleted the fold's initial state, with no revision. */
  public StateRead<S> orInitial() {
    return new StateRead<>(session, stream, type, call, true);
  }

  /** Lets a node answer from its own copy, which can lag behind the leader. */
  public StateRead<S> local() {
    return with("local", true);
  }

  /** Makes the node wait until it has this position. */
  public StateRead<S> waitFor(Position position) {
    return with("wait-for", position.value()).with("wait-for point", position);
  }

  /**
   * Fetches the state.
   *
   * @throws NotFoundException if the stream or the fold does not exist
   */
  public State<S> get() {
    Session operation = session.forOperation();
    Call read = call.param("stream", stream);
    Json answer;
    try {
      answer = operation.call(read);
    } catch (NotFoundException | DeletedException absent) {
      if (!orInitial) {
        throw absent;
      }
      // If it is the fold that does not exist, this fails too.
      answer = operation.call(read.param("at", "start").param("occurred", false));
    }
    return States.parse(answer, type, session.codec());
  }

  private StateRead<S> with(String name, Object value) {
    return new StateRead<>(session, stream, type, call.param(name, value), orInitial);
  }
}

package io.github.firndb.stream;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.States;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;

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

  StateRead(Session session, String stream, Class<S> type, Call call) {
    this.session = session;
    this.stream = stream;
    this.type = type;
    this.call = call;
  }

  /** Decodes the state into a class. */
  public <T> StateRead<T> as(Class<T> type) {
    return new StateRead<>(session, stream, requireNonNull(type, "type"), call);
  }

  /** Uses the fold with this name. */
  public StateRead<S> fold(String name) {
    return with("fold", Names.require(name, "fold name"));
  }

  /** Reads the state as it was at this point. */
  public StateRead<S> at(Point at) {
    return with("at", Params.point(at, stream));
  }

  /** Folds the events that had occurred by the time of {@link #at}, whenever they were recorded. */
  public StateRead<S> occurred() {
    return with("occurred", true);
  }

  /** Lets a node answer from its own copy, which can lag behind the leader. */
  public StateRead<S> local() {
    return with("local", true);
  }

  /** Makes the node wait until it has this position. */
  public StateRead<S> waitFor(Position position) {
    return with("wait-for", position.value());
  }

  /**
   * Fetches the state.
   *
   * @throws io.github.firndb.error.NotFoundException if the stream or the fold does not exist
   */
  public State<S> get() {
    return States.parse(
        session.forOperation().call(call.param("stream", stream)), type, session.codec());
  }

  private StateRead<S> with(String name, Object value) {
    return new StateRead<>(session, stream, type, call.param(name, value));
  }
}

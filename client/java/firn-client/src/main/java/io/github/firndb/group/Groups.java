package io.github.firndb.group;

import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.TimedOutException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Heads;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.List;

/** The operations on consumer groups. */
public final class Groups {
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final Session session;

  /** Called by {@code Firn}. */
  public Groups(Session session) {
    this.session = session;
  }

  /**
   * Creates a group, or updates the settings that are given. A program can call this at each start.
   * A group that {@code firn apply} manages is left alone, with a warning.
   *
   * @throws AlreadyExistsException if the group follows other events, which this never changes
   */
  public void declare(Group group) {
    new GroupDeclaration(session.forOperation(), group).apply();
  }

  /** Starts a worker that handles untyped events, one at a time. */
  public Worker work(String group, Handler<Payload> handler) {
    return work(group, Payload.class, handler);
  }

  /** Starts a worker that handles untyped events. */
  public Worker work(String group, WorkOptions options, Handler<Payload> handler) {
    return work(group, Payload.class, options, handler);
  }

  /** Starts a worker that handles events of a class or a sealed interface, one at a time. */
  public <E> Worker work(String group, Class<E> events, Handler<E> handler) {
    return work(group, events, WorkOptions.defaults(), handler);
  }

  /**
   * Starts a worker, and returns without waiting for a node. See {@link Worker#termination} for
   * failures.
   *
   * <p>The worker renews an event's lease while the handler runs. What the handler's thread appends
   * has the event as its cause. An event that does not match {@code events} fails its attempt.
   */
  public <E> Worker work(String group, Class<E> events, WorkOptions options, Handler<E> handler) {
    Names.require(group, "group name");
    var handlers =
        new HandlerPool<>(group, EventClasses.of(events, session.codec()), options, handler);
    var worker = new Worker(session, group, options, handlers);
    worker.start();
    return worker;
  }

  /** Waits up to a minute until a group has passed the head, and counts its parked events. */
  public long waitFor(String group) {
    return waitFor(group, WAIT);
  }

  /** Waits until a group has passed the current head, and counts its parked events. */
  public long waitFor(String group, Duration timeout) {
    Session operation = session.forOperation();
    return waitIn(operation, group, Heads.read(operation, null).position(), timeout);
  }

  /** Waits up to a minute until a group has passed a position, and counts its parked events. */
  public long waitFor(String group, Position position) {
    return waitFor(group, position, WAIT);
  }

  /**
   * Waits until a group has passed a position, and counts its parked events up to there.
   *
   * @throws TimedOutException if the group has not passed it in time
   */
  public long waitFor(String group, Position position, Duration timeout) {
    return waitIn(session.forOperation(), group, position, timeout);
  }

  /**
   * Waits until the groups have nothing to deliver and nothing in flight, all at the same time. It
   * does not wait for parked events or later retries, which the result counts.
   *
   * @throws TimedOutException with what is outstanding
   */
  public Idle waitUntilIdle(Duration timeout, String... groups) {
    WorkOptions.requireNotNegative(timeout);
    Call call =
        Call.get("idle")
            .param("group", Names.requireAll(List.of(groups), "group name"))
            .param("wait", Params.duration(timeout))
            .waits(timeout);
    return Idle.parse(session.forOperation().call(call));
  }

  /** Returns a stream's open schedules, and the events that each group has not handled. */
  public Outstanding outstanding(String stream) {
    return Outstanding.parse(session.forOperation().call(outstandingCall(stream)));
  }

  /** Like {@link #outstanding(String)}, but lists {@code count} revisions, handled or not. */
  public Outstanding outstanding(String stream, Revision from, int count) {
    Call call =
        outstandingCall(stream)
            .param("from", from.value())
            .param("count", Params.positive(count, "count"));
    return Outstanding.parse(session.forOperation().call(call));
  }

  /**
   * Delivers the selected events again as replays, handled or not.
   *
   * @throws UnknownOutcomeException if either all or none are redelivered. The client does not
   *     retry, because that could deliver them twice.
   */
  public Redelivered redeliver(String group, Redelivery events) {
    Call call = redeliverCall(group, events.criteria).reliesOn(events.points);
    return Redelivered.parse(session.forOperation().call(call.changes().notIdempotent()));
  }

  /** Counts the events that {@link #redeliver} would deliver again, and changes nothing. */
  public Redelivered redeliverDryRun(String group, Redelivery events) {
    Json body = events.criteria.toBuilder().put("dry_run", true).build();
    Call call = redeliverCall(group, body).reliesOn(events.points);
    return Redelivered.parse(session.forOperation().call(call));
  }

  static String path(String group) {
    return "groups/" + Call.segment(Names.require(group, "group name"));
  }

  private Call redeliverCall(String group, Json body) {
    return Call.post(path(group) + "/redeliver").body(body).patience(session.timeout());
  }

  private static Call outstandingCall(String stream) {
    return Call.get("outstanding").param("stream", Names.require(stream, "stream name"));
  }

  private static long waitIn(Session operation, String group, Position position, Duration timeout) {
    Call call =
        Call.get(path(group) + "/wait")
            .param("position", position.value())
            .reliesOn(position)
            .timeout(WorkOptions.requireNotNegative(timeout))
            .blocks();
    return operation.call(call).get("parked").asLong();
  }
}

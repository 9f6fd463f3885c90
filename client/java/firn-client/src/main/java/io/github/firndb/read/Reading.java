package io.github.firndb.read;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.error.ConflictException;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.FirstPage;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A read in progress, for one thread. It holds no connection. After an exception it stays where it
 * was, so the next call tries the same event or page again.
 *
 * @param <E> the class of the events' data
 */
public final class Reading<E> implements Iterator<Event<E>> {
  private final Session session;
  private final EventClasses<E> classes;
  private final Map<String, Object> params;
  private final Call call;
  private final boolean backwards;
  private final boolean wholeStream;

  private final Deque<Json> unread = new ArrayDeque<>();
  private Json page;
  private long remaining;
  private long lowestAfter = Long.MAX_VALUE;
  private @Nullable Event<E> last;

  Reading(
      Session session,
      EventClasses<E> classes,
      Map<String, Object> params,
      long limit,
      FirstPage first) {
    this.session = session;
    this.classes = classes;
    this.params = params;
    this.call = first.call();
    this.backwards = params.containsKey("backwards");
    this.wholeStream =
        params.containsKey("stream")
            && !params.containsKey("query")
            && !params.containsKey("correlation");
    this.remaining = limit;
    turnTo(first.page());
  }

  @Override
  public boolean hasNext() {
    while (unread.isEmpty() && !isFinished()) {
      Call nextCall = call.param("from", page.get("next").asString()).param("history", history());
      String time = page.find("checkpoint_time").map(Json::asString).orElse(null);
      Json next = session.call(nextCall.param("checkpoint-time", time));
      if (next.get("events").asList().isEmpty()) {
        checkNoGap(null);
      }
      turnTo(next);
    }
    return !isFinished();
  }

  @Override
  public Event<E> next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Event<Payload> stored = Events.parse(unread.getFirst());
    checkNoGap(stored.revision());
    last = classes.decode(stored);
    unread.removeFirst();
    remaining--;
    return last;
  }

  /**
   * Returns the position for an {@link io.github.firndb.append.Unless} with the same selection.
   *
   * @throws IllegalStateException unless a read by query has finished, and cannot have missed a
   *     newer match
   */
  public Position after() {
    if (!isFinished()) {
      throw noPosition("it has not finished; iterate to its end, or set a limit");
    }
    if (!params.containsKey("query")) {
      throw noPosition("it has no query; select with the condition's query, such as Query.all()");
    }
    if (params.containsKey("correlation") || !page.has("after")) {
      throw noPosition("raw and correlationId can hide matching events; read without them");
    }
    if (!backwards) {
      // The page's position also covers the events that the limit has cut off.
      return unread.isEmpty()
          ? new Position(page.get("after").asLong())
          : requireNonNull(last).position();
    }
    if (!params.getOrDefault("from", "end").equals("end")) {
      throw noPosition("it skips the events after " + params.get("from") + "; use at, not from");
    }
    // A page from a lagging node can lack events.
    return new Position(lowestAfter);
  }

  /** Returns the id of the history that the events and {@link #after()} belong to. */
  public UUID history() {
    return page.get("history").asUuid();
  }

  private void turnTo(Json next) {
    page = next;
    unread.addAll(next.get("events").asList());
    lowestAfter = Math.min(lowestAfter, next.find("after").map(Json::asLong).orElse(0L));
  }

  private boolean isFinished() {
    return remaining == 0 || (unread.isEmpty() && !page.get("more").asBoolean());
  }

  private void checkNoGap(@Nullable Revision found) {
    if (!wholeStream || last == null) {
      return;
    }
    long expected = last.revision().value() + (backwards ? -1 : 1);
    if (found == null || found.value() != expected) {
      throw new ConflictException(
          "revision %s of \"%s\" was removed during the read; read the stream again"
              .formatted(expected, last.stream()),
          Json.object().put("stream", last.stream()).build());
    }
  }

  private static IllegalStateException noPosition(String reason) {
    return new IllegalStateException("the read has no position for a condition, because " + reason);
  }
}

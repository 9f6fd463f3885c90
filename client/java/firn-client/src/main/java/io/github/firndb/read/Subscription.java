package io.github.firndb.read;

import io.github.firndb.Event;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.internal.Enums;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers stored events and then new ones, without gaps or duplicates, through any outage.
 *
 * <p>One thread iterates, and any thread may close it. A loop ends normally only when the
 * subscription or its client is closed. An interrupt throws a {@link CancellationException}. After
 * any exception, a new loop continues with the update that was not delivered.
 *
 * @param <E> the class of the events' data
 */
public final class Subscription<E> implements Iterable<Update<E>>, AutoCloseable {
  /** The length of a poll, which also bounds how long a hanging node goes unnoticed. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final Session session;
  private final EventClasses<E> classes;
  private final Call firstCall;

  // Only the iterating thread uses these. An update is removed once it has been decoded.
  private final Deque<Supplier<Update<E>>> pending = new ArrayDeque<>();
  private Update.@Nullable Progress<E> fetched;
  private @Nullable Instant fetchedTime;
  private @Nullable Instant deliveredTime;

  Subscription(
      Session session,
      EventClasses<E> classes,
      Call firstCall,
      @Nullable Instant checkpointTime,
      @Nullable Json firstPage) {
    this.session = session;
    this.classes = classes;
    this.firstCall = firstCall;
    this.fetchedTime = checkpointTime;
    this.deliveredTime = checkpointTime;
    if (firstPage != null) {
      enqueue(firstPage);
    }
  }

  /** Returns an iterator that continues where the last one stopped, and waits for updates. */
  @Override
  public Iterator<Update<E>> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return awaitUpdate();
      }

      @Override
      public Update<E> next() {
        // What hasNext has promised is delivered even if close came in between.
        if (pending.isEmpty() && !awaitUpdate()) {
          throw new NoSuchElementException("the subscription is closed");
        }
        Update<E> update = pending.getFirst().get();
        pending.removeFirst();
        return update;
      }
    };
  }

  /**
   * Returns the time of the store's event at the last {@link Update.Progress} that was delivered,
   * or null if there is no event yet. Store it with the checkpoint, and pass both to {@link
   * Follow#checkpoint(Checkpoint, Instant)}. Only the iterating thread may call this.
   */
  public @Nullable Instant checkpointTime() {
    return deliveredTime;
  }

  /** Ends the loop, even while it waits. The client stays usable. */
  @Override
  public void close() {
    session.cancel();
  }

  static Call after(Checkpoint checkpoint, Call call) {
    return call.param("from", "@" + (checkpoint.position().value() + 1))
        .param("history", checkpoint.history())
        .param("began", checkpoint.began());
  }

  private boolean awaitUpdate() {
    while (!session.isCancelled()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new CancellationException("the subscription's thread was interrupted");
      }
      if (!pending.isEmpty()) {
        return true;
      }
      try {
        enqueue(session.persist(nextCall().param("checkpoint-time", fetchedTime)));
      } catch (IllegalStateException e) { // includes CancellationException
        if (!session.isCancelled()) {
          throw e;
        }
      }
    }
    return false;
  }

  private Call nextCall() {
    if (fetched == null) {
      return firstCall;
    }
    Call call = after(fetched.checkpoint(), firstCall);
    return fetched.caughtUp() ? call.param("wait", Params.duration(WAIT)).waits(WAIT) : call;
  }

  private void enqueue(Json page) {
    long next = Long.parseLong(page.get("next").asString().replace("@", ""));
    Instant time = page.find("checkpoint_time").map(Json::asInstant).orElse(null);
    String began = page.find("began").map(Json::asString).orElse(null);
    var checkpoint =
        new Checkpoint(new Position(next - 1, time), page.get("history").asUuid(), began);
    Update.Progress<E> progress =
        new Update.Progress<>(checkpoint, page.get("caught_up").asBoolean());
    List<Json> events = page.get("events").asList();
    List<Json> changes = page.get("changes").asList();

    events.forEach(event -> pending.add(() -> received(event)));
    changes.forEach(change -> pending.add(() -> changed(change)));
    if (!progress.equals(fetched)) {
      pending.add(() -> reached(progress, time));
    }
    fetched = progress;
    fetchedTime = time;
  }

  private Update<E> reached(Update.Progress<E> progress, @Nullable Instant time) {
    deliveredTime = time;
    return progress;
  }

  private Update<E> received(Json json) {
    Event<E> event = classes.decode(Events.parse(json));
    if (event.fault() != null) { // A node of 0.6 leaves this to its clients.
      throw Events.faultOf(event);
    }
    return new Update.Received<>(event);
  }

  private Update<E> changed(Json json) {
    String stream = json.get("stream").asString();
    Instant time = json.get("time").asInstant();
    Position position = new Position(json.get("position").asLong(), time);
    if (!json.get("change").asString().equals("erasure")) {
      return new Update.StreamChanged<>(
          stream, Enums.parse(json.get("change"), Update.Change.class), position, time);
    }
    return new Update.Erased<>(
        stream,
        json.get("erasure").asUuid(),
        json.find("subject").map(Json::asString).orElse(null),
        new Revision(json.get("first_revision").asLong()),
        new Revision(json.get("last_revision").asLong()),
        position,
        time);
  }
}

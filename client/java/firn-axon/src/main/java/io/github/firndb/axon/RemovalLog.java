package io.github.firndb.axon;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.error.BeforeStoreException;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.read.Checkpoint;
import io.github.firndb.read.Subscription;
import io.github.firndb.read.Update;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.EventCriterion;
import org.axonframework.messaging.eventstreaming.Tag;
import org.jspecify.annotations.Nullable;

/**
 * Finds the removals and erasures that may have taken events from any entity of the category.
 *
 * <p>An event can belong to several entities, and its removal leaves no trace of its tags. But Firn
 * keeps each change of a stream, even through a scavenge, and reports it to subscriptions.
 */
final class RemovalLog {
  private static final System.Logger logger = System.getLogger("io.github.firndb");

  /** A subscription gets all changes, whatever its query. No tag of Axon has this form. */
  private static final Query NO_EVENTS = Query.tags("firn.axon.none");

  /** Represents tags that are not known. No key contains a colon. */
  private static final String ANY_KEY = ":";

  private static final int WAIT_SECONDS_MAX = 30;

  /** What the application accepts: all losses up to a time, and erased tags with certain keys. */
  record Accepted(@Nullable Instant until, Set<String> erasableKeys) {
    static final Accepted NOTHING = new Accepted(null, Set.of());

    boolean covers(Instant time) {
      return until != null && !time.isAfter(until);
    }
  }

  /** The latest of {@code count} changes that have affected a tag key. */
  private record Loss(String description, Instant time, long count) {
    Loss followedBy(Loss next) {
      return new Loss(next.description, next.time, count + next.count);
    }
  }

  private record Findings(Checkpoint checkpoint, Map<String, Loss> lossByKey) {}

  private final Firn firn;
  private final StreamLayout layout;
  private final Accepted accepted;

  /** Each value is complete up to its checkpoint. */
  private final AtomicReference<@Nullable Findings> latest = new AtomicReference<>();

  /** Examining a change costs requests, so one thread does it and the others use its findings. */
  private final Lock examining = new ReentrantLock();

  RemovalLog(Firn firn, StreamLayout layout, Accepted accepted) {
    this.firn = firn;
    this.layout = layout;
    this.accepted = accepted;
  }

  /** Throws if a finished read with these criteria may have missed events. */
  void check(EventCriteria criteria, UUID history) {
    Map<String, Loss> losses = catchUp(history);
    Loss removal = losses.get(ANY_KEY);
    if (removal != null) {
      throw refusal(removal, "restore the store");
    }
    for (EventCriterion criterion : criteria.flatten()) {
      for (Tag tag : criterion.tags()) {
        Loss erasure = losses.get(Tags.keyOf(Tags.encode(tag, ':')));
        if (erasure != null && !accepted.erasableKeys().contains(tag.key())) {
          throw refusal(
              erasure, "allow that for the key with withErasableTags or firn.axon.erasable-tags");
        }
      }
    }
  }

  private Map<String, Loss> catchUp(UUID history) {
    Findings known = latest.get();
    if (known != null && history.equals(known.checkpoint().history())) {
      Checkpoint end = endIfUnchanged(known.checkpoint());
      if (end != null) {
        layout.checkReadable(firn); // Otherwise a change may be hidden.
        latest.compareAndSet(known, new Findings(end, known.lossByKey()));
        return known.lossByKey();
      }
    }
    lockForExamining();
    try {
      return examineChanges(history);
    } finally {
      examining.unlock();
    }
  }

  /** Returns the end of the log, or null if there is a change to examine before it. */
  private @Nullable Checkpoint endIfUnchanged(Checkpoint after) {
    while (nextPage(after).getFirst() instanceof Update.Progress<Payload> progress) {
      after = progress.checkpoint();
      if (progress.caughtUp()) {
        return after;
      }
    }
    return null;
  }

  private void lockForExamining() {
    try {
      if (!examining.tryLock(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw unchecked("an earlier check is still running");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unchecked("the thread was interrupted");
    }
  }

  private Map<String, Loss> examineChanges(UUID history) {
    Findings known = latest.get();
    if (known == null || !history.equals(known.checkpoint().history())) {
      known = new Findings(new Checkpoint(start(), history), Map.of());
    }
    Map<String, Loss> losses = new HashMap<>(known.lossByKey());
    Update.Erased<Payload> lastErasure = null;
    var progress = new Update.Progress<Payload>(known.checkpoint(), false);
    while (!progress.caughtUp()) {
      for (Update<Payload> update : nextPage(progress.checkpoint())) {
        switch (update) {
          case Update.Progress<Payload> reached -> progress = reached;
          case Update.StreamChanged<Payload> change -> addChange(change, losses);
          case Update.Erased<Payload> erasure -> {
            addErasure(erasure, losses);
            lastErasure = erasure;
          }
          default -> {}
        }
      }
    }
    if (lastErasure != null) {
      logger.log(
          Level.WARNING,
          "events were erased, most recently in "
              + lastErasure.stream()
              + ", and the engine can check only the tags that it has stored itself; verify"
              + " entities that rely on derived tags or on other writers' events, and then "
              + howToAccept(lastErasure.time()));
    }
    layout.checkReadable(firn); // Otherwise the findings may be incomplete too.
    latest.set(new Findings(progress.checkpoint(), losses));
    return losses;
  }

  /** Returns the position up to which changes are accepted. */
  Position start() {
    Instant until = accepted.until();
    if (until == null) {
      return new Position(0);
    }
    Position head = firn.head().position();
    try {
      return firn.head(Point.of(until)).position();
    } catch (BeforeStoreException e) {
      return new Position(0);
    } catch (InvalidException e) { // A node refuses a time in the future.
      return until.isAfter(Instant.now()) ? head : new Position(0);
    }
  }

  /** Returns the changes to examine, followed by the next progress. */
  private List<Update<Payload>> nextPage(Checkpoint after) {
    List<Update<Payload>> page = new ArrayList<>();
    // A subscription waits through any outage, but a command must not.
    var deadline =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    // From a checkpoint it would stop at scavenged events whose types are unknown.
    var next = new Position(after.position().value() + 1);
    try (Subscription<Payload> updates =
        firn.follow(layout.select(NO_EVENTS)).erasures().from(next).open()) {
      var _ = deadline.thenRun(updates::close);
      for (Update<Payload> update : updates) {
        if (update instanceof Update.Progress<Payload> progress) {
          if (!progress.checkpoint().history().equals(after.history())) {
            throw unchecked("the store was restored");
          }
          page.add(update);
          return page;
        }
        if (needsExamining(update)) {
          page.add(update);
        }
      }
    } finally {
      deadline.complete(false);
    }
    throw unchecked("no node answered or the client was closed");
  }

  private boolean needsExamining(Update<Payload> update) {
    return switch (update) {
      case Update.StreamChanged<Payload> change ->
          change.change() != Update.Change.METADATA && !accepted.covers(change.time());
      case Update.Erased<Payload> erasure -> !accepted.covers(erasure.time());
      default -> false;
    };
  }

  private void addChange(Update.StreamChanged<Payload> change, Map<String, Loss> losses) {
    String target =
        change.stream().startsWith(layout.prefix())
            ? change.stream()
            : "the category " + layout.category();
    String description =
        change.change() == Update.Change.LIMITS
            ? "the retention policy of " + target + " was changed"
            : "events of " + target + " were removed";
    losses.merge(ANY_KEY, new Loss(description, change.time(), 1), Loss::followedBy);
  }

  private void addErasure(Update.Erased<Payload> erasure, Map<String, Loss> losses) {
    String unknown = erasure.subject() == null ? "events" : "the list of tags at _axon.keys";
    for (String key : droppedKeys(erasure)) {
      String dropped = key.equals(ANY_KEY) ? unknown : "tags with the key " + key;
      String description = "an erasure removed " + dropped + " from " + erasure.stream();
      losses.merge(key, new Loss(description, erasure.time(), 1), Loss::followedBy);
    }
  }

  private Set<String> droppedKeys(Update.Erased<Payload> erasure) {
    if (erasure.subject() == null) {
      return Set.of(ANY_KEY);
    }
    long count = erasure.lastRevision().value() - erasure.firstRevision().value() + 1;
    try {
      return firn.read(erasure.stream()).raw().from(erasure.firstRevision()).limit(count).stream()
          .filter(Event::erased)
          .flatMap(event -> EventMapper.droppedTagKeys(event).orElse(List.of(ANY_KEY)).stream())
          .collect(Collectors.toSet());
    } catch (NotFoundException | DeletedException e) {
      return Set.of(); // The stream's deletion is a change of its own.
    }
  }

  private EventStoreException unchecked(String reason) {
    return new EventStoreException(
        "could not check "
            + layout.prefix()
            + " for removed events, because "
            + reason
            + "; try again");
  }

  private static EventStoreException refusal(Loss loss, String remedy) {
    String others = loss.count() > 1 ? " (the last of " + loss.count() + " such changes)" : "";
    return new EventStoreException(
        "the entity may lack events, because "
            + loss.description()
            + others
            + "; "
            + remedy
            + ", or "
            + howToAccept(loss.time()));
  }

  private static String howToAccept(Instant time) {
    return "accept the changes with withRemovalsAcceptedUntil or firn.axon.removals-accepted-until="
        + time;
  }
}

package io.github.firndb.axon;

import io.github.firndb.Firn;
import io.github.firndb.Position;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.TooLargeException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.GlobalIndexConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.core.unitofwork.ProcessingLifecycle;
import org.jspecify.annotations.Nullable;

/** An append that Axon has prepared. Firn appends in one step, so nothing is sent until the end. */
final class PendingAppend implements EventStorageEngine.AppendTransaction<ConsistencyMarker> {
  private static final System.Logger logger = System.getLogger("io.github.firndb");

  /** Axon commits SQL transactions in COMMIT even if another action of that phase fails. */
  private static final ProcessingLifecycle.Phase BEFORE_COMMIT =
      () -> ProcessingLifecycle.DefaultPhases.COMMIT.order() - 1;

  private static final ProcessingLifecycle.Phase LAST = () -> Integer.MAX_VALUE;

  private final Firn firn;
  private final StreamLayout layout;
  private final EventMapper mapper;
  private final AppendCondition condition;

  /** The position of a recent append of this engine. */
  private final AtomicLong lastAppended;

  /** Axon's own list: subscribing handlers add to it after the append was prepared. */
  private final List<TaggedEventMessage<?>> events;

  /** The first of them, as they were when the append was prepared. */
  private final List<NewEvent> prepared;

  private final AtomicBoolean open = new AtomicBoolean(true);
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final CompletableFuture<ConsistencyMarker> outcome = new CompletableFuture<>();
  private volatile List<AppendCondition> lateReads = List.of();
  private volatile @Nullable ProcessingContext unit;
  private volatile int sentCount;

  PendingAppend(
      Firn firn,
      StreamLayout layout,
      EventMapper mapper,
      AtomicLong lastAppended,
      AppendCondition condition,
      List<TaggedEventMessage<?>> events) {
    this.firn = firn;
    this.layout = layout;
    this.mapper = mapper;
    this.lastAppended = lastAppended;
    this.condition = condition;
    this.events = events;
    this.prepared = events.stream().map(this::toEvent).toList();
  }

  /**
   * Sends the append while a rejection can still roll the unit of work back. It also guards the
   * reads that are added to the result until then.
   */
  LateReads sendBeforeCommit(ProcessingContext context) {
    // Up to Axon 5.0.2, only the root context can list its resources, and runOn returns it.
    ProcessingContext root =
        context.runOn(LAST, _ -> checkAllSent()) instanceof ProcessingContext returned
            ? returned
            : context;
    var reads = new LateReads(root);
    lateReads = reads.conditions();
    unit = root;
    root.on(
        BEFORE_COMMIT,
        _ -> {
          ClosedQueue.replace(events, root);
          return commit();
        });
    return reads;
  }

  @Override
  public CompletableFuture<ConsistencyMarker> commit(@Nullable ProcessingContext context) {
    return commit();
  }

  /** The signature in later releases of Axon, as are the other overloads without a context. */
  public CompletableFuture<ConsistencyMarker> commit() {
    if (open.getAndSet(false)) {
      try {
        outcome.complete(Blocking.call(this::send));
      } catch (RuntimeException | Error e) {
        outcome.completeExceptionally(e);
      }
    }
    // Outside a unit of work this throws, because Axon up to 5.0.3 ignores a failed future.
    return unit == null ? CompletableFuture.completedFuture(outcome.join()) : outcome;
  }

  @Override
  public void rollback(@Nullable ProcessingContext context) {
    rollback();
  }

  public void rollback() {
    if (open.getAndSet(false)) {
      outcome.completeExceptionally(
          new IllegalStateException("the append was rolled back; prepare a new one"));
    } else if (outcome.state() == Future.State.SUCCESS && sentCount > 0) {
      warnThatEventsStay();
    }
  }

  private void warnThatEventsStay() {
    if (!hasWarned.getAndSet(true)) {
      logger.log(
          Level.WARNING,
          "a unit of work or a SQL transaction failed after Firn had stored its {0} events,"
              + " starting with {1}; the events stay, so check whether the SQL was committed",
          sentCount,
          events.getFirst().event().identifier());
    }
  }

  @Override
  public CompletableFuture<ConsistencyMarker> afterCommit(
      ConsistencyMarker marker, @Nullable ProcessingContext context) {
    return afterCommit(marker);
  }

  public CompletableFuture<ConsistencyMarker> afterCommit(Object marker) {
    return CompletableFuture.completedFuture((ConsistencyMarker) marker);
  }

  private ConsistencyMarker send() {
    List<Part> parts = new ArrayList<>();
    List<Part> withoutOrigin = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      NewEvent event = i < prepared.size() ? prepared.get(i) : toEvent(events.get(i));
      parts.add(EventMapper.withOrigin(event, events.get(i).event()));
      withoutOrigin.add(event);
    }
    sentCount = parts.size();
    if (parts.isEmpty()) {
      return ConsistencyMarker.ORIGIN;
    }
    List<Unless> conditions = new ArrayList<>(translate(condition));
    if (sentCount > prepared.size()) {
      lateReads.forEach(read -> conditions.addAll(translate(read)));
    }
    parts.addAll(conditions);
    withoutOrigin.addAll(conditions);
    PendingSql.flush(unit);
    try {
      long known = knownPosition();
      Appended appended = append(parts, withoutOrigin);
      PendingSql.unlessCommitted(this::warnThatEventsStay);
      long position = appended.position().value();
      if (appended.repeated()) {
        logRepeat(/* certain= */ position <= known);
      } else {
        lastAppended.set(position);
      }
      return new GlobalIndexConsistencyMarker(position);
    } catch (ConflictException e) {
      var rejection = new AppendEventsTransactionRejectedException(e.getMessage());
      rejection.addSuppressed(e);
      throw rejection;
    }
  }

  private NewEvent toEvent(TaggedEventMessage<?> tagged) {
    return mapper.toEvent(layout.streamOf(tagged.tags()), tagged);
  }

  private Appended append(List<Part> parts, List<Part> withoutOrigin) {
    try {
      return firn.append(parts);
    } catch (IdReusedException | TooLargeException e) {
      if (parts.equals(withoutOrigin)) {
        throw e;
      }
      // The events may be stored without correlation and causation ids, or fit only without them.
      return firn.append(withoutOrigin);
    }
  }

  /** Returns a position that the store has reached, so that new events come after it. */
  private long knownPosition() {
    ConsistencyMarker marker = condition.consistencyMarker();
    long loaded =
        marker instanceof HistoryMarker ? GlobalIndexConsistencyMarker.position(marker) : 0;
    return Math.max(loaded, lastAppended.get());
  }

  /** The client's own retry after a lost answer is a repeat too. */
  private void logRepeat(boolean certain) {
    logger.log(
        certain ? Level.WARNING : Level.INFO,
        "the append that starts with the message "
            + events.getFirst().event().identifier()
            + (certain ? " was published before" : " was retried or published before")
            + ", and is stored only once; to store a message twice, give it a new identifier");
  }

  private List<Unless> translate(AppendCondition read) {
    ConsistencyMarker marker = read.consistencyMarker();
    if (marker.equals(ConsistencyMarker.INFINITY)) {
      return List.of();
    }
    var after = new Position(Math.max(0, GlobalIndexConsistencyMarker.position(marker)));
    return Queries.split(read.criteria()).stream()
        .map(query -> Unless.matches(layout.select(query)))
        .map(
            unless ->
                marker instanceof HistoryMarker own
                    ? unless.after(after, own.history())
                    : unless.after(after))
        .toList();
  }

  /** Catches a publisher that got hold of the queue before it was closed. */
  private void checkAllSent() {
    if (events.size() > sentCount) {
      throw ClosedQueue.tooLate(events.get(sentCount));
    }
  }
}

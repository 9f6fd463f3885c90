package io.github.firndb.axon;

import io.github.firndb.Firn;
import io.github.firndb.Position;
import io.github.firndb.append.Part;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /** Axon's own list: subscribing handlers add to it after the append was prepared. */
  private final List<TaggedEventMessage<?>> events;

  private final int preparedCount;
  private final List<AppendCondition> lateReads = new CopyOnWriteArrayList<>();
  private final AtomicBoolean open = new AtomicBoolean(true);
  private final CompletableFuture<ConsistencyMarker> outcome = new CompletableFuture<>();
  private volatile int sentCount;

  PendingAppend(
      Firn firn,
      StreamLayout layout,
      EventMapper mapper,
      AppendCondition condition,
      List<TaggedEventMessage<?>> events) {
    this.firn = firn;
    this.layout = layout;
    this.mapper = mapper;
    this.condition = condition;
    this.events = events;
    this.preparedCount = events.size();
  }

  /** Sends the append while a rejection can still roll the unit of work back. */
  void sendBeforeCommit(ProcessingContext context) {
    context.on(
        BEFORE_COMMIT,
        root -> {
          // In Axon 5.0.1, a handler's own context throws when it lists its resources.
          ClosedQueue.replace(events, root);
          return commit();
        });
    context.runOn(LAST, unused -> checkAllSent());
  }

  /** Records a read that Axon's condition lacks, because it came after the preparation. */
  void addLateRead(AppendCondition read) {
    lateReads.add(read);
  }

  @Override
  public CompletableFuture<ConsistencyMarker> commit(@Nullable ProcessingContext context) {
    // This throws, because outside a unit of work Axon 5.0.1 ignores a future that has failed.
    return CompletableFuture.completedFuture(commit().join());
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
    return outcome;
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
      logger.log(
          Level.WARNING,
          "a unit of work failed after Firn had stored its {0} events, starting with {1};"
              + " check whether its SQL transaction was committed",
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
    for (TaggedEventMessage<?> event : events) {
      parts.add(mapper.toEvent(layout.streamOf(event.tags()), event));
    }
    sentCount = parts.size();
    if (parts.isEmpty()) {
      return ConsistencyMarker.ORIGIN;
    }
    parts.addAll(translate(condition));
    if (sentCount > preparedCount) {
      lateReads.forEach(read -> parts.addAll(translate(read)));
    }
    try {
      return new GlobalIndexConsistencyMarker(firn.append(parts).position().value());
    } catch (ConflictException e) {
      var rejection = new AppendEventsTransactionRejectedException(e.getMessage());
      rejection.addSuppressed(e);
      throw rejection;
    }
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

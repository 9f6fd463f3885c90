package io.github.firndb.axon;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.read.Reading;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.jspecify.annotations.Nullable;

/**
 * An entity's events, followed by the consistency marker.
 *
 * <p>The consumer's thread fetches the pages. Axon runs the command handler on the thread that
 * completes this stream, and that must be the thread that holds the SQL transaction.
 */
final class SourcingStream implements MessageStream<EventMessage> {
  private final Reading<Payload> reading;
  private final EventCriteria criteria;
  private final EventMapper mapper;
  private final RemovalCheck removals;
  private final Consumer<ConsistencyMarker> onMarker;

  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Entry<EventMessage> upcoming;
  private volatile @Nullable Throwable error;
  private volatile boolean ended;

  SourcingStream(
      Reading<Payload> reading,
      EventCriteria criteria,
      EventMapper mapper,
      RemovalCheck removals,
      Consumer<ConsistencyMarker> onMarker) {
    this.reading = reading;
    this.criteria = criteria;
    this.mapper = mapper;
    this.removals = removals;
    this.onMarker = onMarker;
  }

  @Override
  public Optional<Entry<EventMessage>> next() {
    lock.lock();
    try {
      Optional<Entry<EventMessage>> entry = peek();
      upcoming = null;
      return entry;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Optional<Entry<EventMessage>> peek() {
    lock.lock();
    try {
      if (upcoming == null && !ended) {
        Entry<EventMessage> entry = Blocking.call(this::fetch);
        upcoming = entry;
        if (entry.containsResource(ConsistencyMarker.RESOURCE_KEY)) {
          ended = true;
        }
      }
      return Optional.ofNullable(upcoming);
    } catch (RuntimeException e) {
      error = e;
      ended = true;
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean hasNextAvailable() {
    return peek().isPresent();
  }

  @Override
  public void setCallback(Runnable callback) {
    callback.run(); // The next entry, or the end, is always available.
  }

  @Override
  public boolean isCompleted() {
    return ended && upcoming == null;
  }

  @Override
  public Optional<Throwable> error() {
    return Optional.ofNullable(error);
  }

  @Override
  public void close() {
    ended = true;
  }

  private Entry<EventMessage> fetch() {
    if (reading.hasNext()) {
      Event<Payload> event = reading.next();
      removals.accept(event);
      return mapper.toEntry(event, reading.history(), /* began= */ null, criteria);
    }
    removals.finish(reading.history());
    var marker = new HistoryMarker(reading.after(), reading.history());
    onMarker.accept(marker);
    return mapper.toEntry(marker);
  }
}

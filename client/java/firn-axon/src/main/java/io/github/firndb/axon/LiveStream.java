package io.github.firndb.axon;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.read.Subscription;
import io.github.firndb.read.Update;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.jspecify.annotations.Nullable;

/** Stored and new events for a processor. A virtual thread reads ahead until it is closed. */
final class LiveStream implements MessageStream<EventMessage> {

  private static final int BUFFER_BYTES = 4 << 20;
  private static final int BUFFER_EVENTS = 1024;

  private record Buffered(Entry<EventMessage> entry, int bytes) {}

  private final Subscription<Payload> subscription;
  private final Function<Event<Payload>, Entry<EventMessage>> toEntry;
  private final Runnable checkPage;
  private final Queue<Buffered> buffer = new ConcurrentLinkedQueue<>();
  private final Semaphore freeBytes = new Semaphore(BUFFER_BYTES);
  private final AtomicInteger pendingSignals = new AtomicInteger();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Thread reader = Thread.ofVirtual().name("firn-axon-stream").unstarted(this::run);
  private volatile Runnable callback = () -> {};
  private volatile @Nullable Throwable error;

  private LiveStream(
      Subscription<Payload> subscription,
      Function<Event<Payload>, Entry<EventMessage>> toEntry,
      Runnable checkPage) {
    this.subscription = subscription;
    this.toEntry = toEntry;
    this.checkPage = checkPage;
  }

  static LiveStream start(
      Subscription<Payload> subscription,
      Function<Event<Payload>, Entry<EventMessage>> toEntry,
      Runnable checkPage) {
    var stream = new LiveStream(subscription, toEntry, checkPage);
    stream.reader.start();
    return stream;
  }

  @Override
  public Optional<Entry<EventMessage>> next() {
    Buffered first = closed.get() ? null : buffer.poll();
    if (first == null) {
      return Optional.empty();
    }
    freeBytes.release(first.bytes());
    return Optional.of(first.entry());
  }

  @Override
  public Optional<Entry<EventMessage>> peek() {
    return closed.get()
        ? Optional.empty()
        : Optional.ofNullable(buffer.peek()).map(Buffered::entry);
  }

  @Override
  public boolean hasNextAvailable() {
    return peek().isPresent();
  }

  @Override
  public void setCallback(Runnable callback) {
    this.callback = callback;
    if (hasNextAvailable() || isCompleted()) {
      signal();
    }
  }

  @Override
  public boolean isCompleted() {
    return closed.get() || error().isPresent();
  }

  /** Returns the error only after the events before it, because a processor stops on seeing it. */
  @Override
  public Optional<Throwable> error() {
    return Optional.ofNullable(error).filter(_ -> !hasNextAvailable());
  }

  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      // No interrupt: through the callback, the reader may be running the application's code.
      subscription.close();
      freeBytes.release(BUFFER_BYTES);
    }
  }

  Thread reader() {
    return reader;
  }

  int bufferedEvents() {
    return buffer.size();
  }

  private void run() {
    try (subscription) {
      boolean startsPage = true;
      for (Update<Payload> update : subscription) {
        if (closed.get()) {
          break;
        }
        if (startsPage) {
          checkPage.run();
        }
        startsPage = update instanceof Update.Progress;
        if (update instanceof Update.Received<Payload> received) {
          add(received.event());
        }
      }
      fail(new EventStoreException("the Firn client was closed; stop Axon before closing it"));
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    signal();
  }

  private void add(Event<Payload> event) {
    int size = event.data().bytes().length + event.metadata().bytes().length;
    int bytes = Math.clamp(size, BUFFER_BYTES / BUFFER_EVENTS, BUFFER_BYTES);
    freeBytes.acquireUninterruptibly(bytes);
    buffer.add(new Buffered(toEntry.apply(event), bytes));
    signal();
  }

  private void fail(Throwable cause) {
    if (!closed.get()) {
      error = cause;
    }
  }

  /** Runs the callback on one thread at a time, since Axon's can miss a call that overlaps. */
  private void signal() {
    if (pendingSignals.getAndIncrement() > 0) {
      return;
    }
    int served = 1;
    while (served > 0) {
      try {
        callback.run();
      } catch (RuntimeException e) {
        fail(e);
        close();
      }
      served = pendingSignals.addAndGet(-served);
    }
  }
}

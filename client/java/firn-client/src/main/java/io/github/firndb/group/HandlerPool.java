package io.github.firndb.group;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Correlation;
import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.Tracing;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a worker's handler in its own threads, and turns each run into an outcome. */
final class HandlerPool<E> {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");
  private static final ThreadLocal<@Nullable HandlerPool<?>> CURRENT = new ThreadLocal<>();

  private final String group;
  private final EventClasses<E> classes;
  private final Handler<E> handler;
  private final ExecutorService threads;
  private final AtomicInteger threadCount = new AtomicInteger();
  private final Map<EventKey, CompletableFuture<Outcome>> running = new ConcurrentHashMap<>();
  private volatile boolean aborted;

  /** After a restore, a position can belong to another event. */
  private record EventKey(Position position, UUID id) {}

  HandlerPool(String group, EventClasses<E> classes, WorkOptions options, Handler<E> handler) {
    this.group = group;
    this.classes = classes;
    this.handler = requireNonNull(handler, "handler");
    ThreadFactory factory = options.threadFactory == null ? this::newThread : options.threadFactory;
    // The pool would take null for "not now", and leave the event waiting for ever.
    threads =
        Executors.newFixedThreadPool(
            options.concurrency,
            task -> requireNonNull(factory.newThread(task), "the thread factory returned null"));
  }

  /** Returns the pool whose handler is running in this thread. */
  static @Nullable HandlerPool<?> current() {
    return CURRENT.get();
  }

  /** Works through the batch in one thread, until no more may start or the worker is stopping. */
  Future<?> start(Batch batch, BooleanSupplier isStopping) {
    try {
      return threads.submit(() -> workThrough(batch, isStopping));
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Ends each thread once it is idle. */
  void close() {
    threads.shutdown();
  }

  /** Interrupts the running handlers, discards their outcomes, and starts no more. */
  void interrupt() {
    aborted = true; // First, so that a handler that swallows its interrupt acknowledges nothing.
    threads.shutdownNow();
  }

  private void workThrough(Batch batch, BooleanSupplier isStopping) {
    while (true) {
      Thread.interrupted(); // An interrupt that came late for one handler must not fail the next.
      Json item = isStopping.getAsBoolean() ? null : batch.start();
      if (item == null) {
        return;
      }
      Outcome outcome = Outcome.RELEASE; // unless the handler gets its turn
      try {
        outcome = runOnce(parse(item));
      } finally {
        if (!aborted) {
          batch.finish(outcome);
        }
      }
    }
  }

  /**
   * Runs the handler, unless it is running for this event. A new leader delivers such an event
   * again. A second run could end first and let the stream's next event overtake, so both
   * deliveries share one outcome.
   */
  private Outcome runOnce(Delivery<Payload> delivery) {
    var key = new EventKey(delivery.event().position(), delivery.event().id());
    var outcome = new CompletableFuture<Outcome>();
    CompletableFuture<Outcome> earlier = running.putIfAbsent(key, outcome);
    if (earlier != null) {
      return earlier.join();
    }
    try {
      Outcome result = run(delivery);
      running.remove(key); // First, or the event's next attempt could share this result.
      outcome.complete(result);
      return result;
    } catch (RuntimeException | Error e) {
      outcome.completeExceptionally(e);
      throw e;
    }
  }

  private static Delivery<Payload> parse(Json item) {
    return new Delivery<>(
        Events.parse(item.get("event")),
        item.get("attempt").asInt(),
        item.get("replay").asBoolean(),
        item.get("last_attempt").asBoolean());
  }

  private Outcome run(Delivery<Payload> delivery) {
    Event<Payload> event = delivery.event();
    if (event.fault() != null) { // A node of 0.6 leaves this to its clients.
      return Outcome.park(event.fault());
    }
    Correlation correlation = Correlation.causedBy(event);
    try (correlation;
        Tracing.Span span = Tracing.consumerSpan(group, event)) {
      try {
        handle(delivery);
        return Outcome.ACK;
      } catch (NotNowException later) {
        Thread.interrupted(); // The flag would close a log file's channel.
        LOG.log(
            Level.INFO,
            "the handler of the group %s said not now at position %s of \"%s\": %s"
                .formatted(group, event.position().value(), event.stream(), later.getMessage()));
        return Outcome.of(later);
      } catch (Throwable failure) {
        Thread.interrupted(); // The flag would close a log file's channel.
        span.fail(failure);
        LOG.log(
            failure instanceof Error ? Level.ERROR : Level.WARNING,
            "the handler of the group %s failed at position %s of \"%s\", in attempt %s"
                .formatted(group, event.position().value(), event.stream(), delivery.attempt()),
            failure);
        return Outcome.of(failure);
      }
    }
  }

  private void handle(Delivery<Payload> delivery) throws Exception {
    // An event that cannot be decoded fails as its handler would: a newer worker may read it.
    Event<E> event = classes.decode(delivery.event());
    CURRENT.set(this);
    try {
      handler.handle(
          new Delivery<>(event, delivery.attempt(), delivery.replay(), delivery.lastAttempt()));
    } finally {
      CURRENT.set(null);
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedException(
          "the handler was interrupted, and may not have finished; clear the flag if it has");
    }
  }

  private Thread newThread(Runnable task) {
    var thread = new Thread(task, "firn-" + group + "-handler-" + threadCount.incrementAndGet());
    thread.setDaemon(true); // A handler that a close has given up on must not keep the JVM alive.
    return thread;
  }
}

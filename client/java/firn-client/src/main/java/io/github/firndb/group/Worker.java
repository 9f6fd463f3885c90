package io.github.firndb.group;

import io.github.firndb.internal.http.Session;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Handles a group's events in the background, and keeps the JVM alive until it ends.
 *
 * <p>It outlasts outages and failing handlers. It ends when it is stopped, when its client is
 * closed, or after a failure that a retry cannot repair, such as a missing group or permission.
 */
public final class Worker implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");

  private static final Duration LAST_ANSWER_TIMEOUT = Duration.ofSeconds(1);

  private final Session client;
  private final Session operation;
  private final Session session;
  private final String group;
  private final Duration closeTimeout;
  private final HandlerPool<?> handlers;
  private final Leases leases;
  private final List<Thread> slots = new ArrayList<>();

  private final AtomicInteger slotsLeft;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CompletableFuture<Void> oneSlotLeft = new CompletableFuture<>();
  private final CompletableFuture<Void> termination = new CompletableFuture<>();
  private volatile boolean stopping;
  private volatile boolean aborted;

  Worker(Session client, String group, WorkOptions options, HandlerPool<?> handlers) {
    this.client = client;
    this.operation = client.forOperation();
    this.session = operation.cancellable();
    this.leases = new Leases(session, group);
    this.group = group;
    this.closeTimeout = options.closeTimeout;
    this.handlers = handlers;
    this.slotsLeft = new AtomicInteger(options.concurrency);
    for (int i = 1; i <= options.concurrency; i++) {
      var thread = new Thread(() -> runSlot(options.batch), "firn-" + group + "-lease-" + i);
      thread.setDaemon(false);
      slots.add(thread);
    }
  }

  void start() {
    client.shared(Workers.class, Workers::new).add(this, client);
    for (Thread slot : slots) {
      try {
        slot.start();
      } catch (OutOfMemoryError noThreads) {
        fail(noThreads);
        slotEnded();
      }
    }
  }

  /** Returns the name of the group. */
  public String group() {
    return group;
  }

  /**
   * Stops taking events, and returns at once. Running handlers finish, and other events are
   * released.
   */
  public void stop() {
    stopping = true;
  }

  /**
   * Returns a future that completes when the worker has ended, exceptionally if it has failed.
   * Cancelling the future does not affect the worker.
   */
  public CompletableFuture<Void> termination() {
    return termination.copy();
  }

  /**
   * Like {@link #close(Duration)}, with the {@linkplain WorkOptions#closeTimeout close timeout}.
   */
  @Override
  public void close() {
    close(closeTimeout);
  }

  /**
   * Stops the worker, and waits until its running handlers have finished and their outcomes are
   * reported. Inside any handler, this only stops the worker.
   *
   * <p>After the timeout, or if this thread is interrupted, the handlers are interrupted and left
   * behind. Their events are not acknowledged, and the attempts fail when the leases expire.
   *
   * @return whether the worker has ended in time
   */
  public boolean close(Duration timeout) {
    WorkOptions.requireNotNegative(timeout);
    stop();
    // A handler would wait for itself, or for another handler that is waiting for it.
    return HandlerPool.current() == null ? waitOrAbort(termination, timeout) : termination.isDone();
  }

  /** Handlers need their client, so one that closes it waits for all the others. */
  void closeWithClient(Duration elapsed) {
    if (!handlers.equals(HandlerPool.current())) {
      waitOrAbort(termination, closeTimeout.minus(elapsed));
      return;
    }
    LOG.log(
        Level.WARNING,
        "a handler of the group "
            + group
            + " has closed its client, so its event will be delivered again; stop the worker"
            + " instead");
    if (slots.size() > 1) {
      waitOrAbort(oneSlotLeft, closeTimeout.minus(elapsed));
    }
  }

  boolean isStopping() {
    return stopping;
  }

  void fail(Throwable cause) {
    stop();
    if (!aborted && !session.isCancelled() && failure.compareAndSet(null, cause)) {
      LOG.log(
          Level.ERROR,
          "the worker of the group " + group + " has failed, and takes no more events",
          cause);
    }
  }

  /** Tries once to report finished and unstarted deliveries, whose attempts would else fail. */
  void settleAfterAbort(List<Answer> answers) {
    Thread.interrupted();
    try {
      new Leases(operation, group).answer(answers, LAST_ANSWER_TIMEOUT);
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "the deliveries are left to their leases", e);
    }
  }

  private boolean waitOrAbort(Future<Void> end, Duration timeout) {
    try {
      end.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException alreadyLogged) {
      return true;
    } catch (TimeoutException e) {
      abort();
    } catch (InterruptedException e) {
      abort();
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Running deliveries are not released, because another worker would overtake their handlers. */
  private void abort() {
    aborted = true;
    handlers.interrupt();
    slots.forEach(Thread::interrupt); // Before the cancel, or it could end a slot's last answer.
    session.cancel();
    LOG.log(
        Level.WARNING,
        "the worker of the group "
            + group
            + " was closed before it had finished; its open deliveries fail when their leases"
            + " expire");
  }

  private void runSlot(int batch) {
    try {
      new Slot(session, this, handlers, leases, new BatchSize(batch)).run();
    } catch (InterruptedException | RuntimeException | Error e) {
      fail(e);
    } finally {
      slotEnded();
    }
  }

  private void slotEnded() {
    int left = slotsLeft.decrementAndGet();
    if (left == 1) {
      oneSlotLeft.complete(null);
    } else if (left == 0) {
      handlers.close();
      Throwable cause = failure.get();
      if (cause == null) {
        termination.complete(null);
      } else {
        termination.completeExceptionally(cause);
      }
    }
  }
}

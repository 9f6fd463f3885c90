package io.github.firndb.group;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.StaleException;
import io.github.firndb.internal.http.Session;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Takes a batch, has one handler work through it, and settles it, before it takes the next. */
final class Slot {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration DUE_TIMEOUT = Duration.ofSeconds(1);

  private final Session session;
  private final Worker worker;
  private final HandlerPool<?> handlers;
  private final Leases leases;
  private final BatchSize size;

  Slot(Session session, Worker worker, HandlerPool<?> handlers, Leases leases, BatchSize size) {
    this.session = session;
    this.worker = worker;
    this.handlers = handlers;
    this.leases = leases;
    this.size = size;
  }

  void run() throws InterruptedException {
    while (!worker.isStopping()) {
      Taken taken;
      try {
        taken = leases.take(size.get());
      } catch (FirnException e) {
        tolerate(e, "take a delivery");
        session.sleep(PAUSE);
        continue;
      }
      if (!taken.deliveries().isEmpty()) {
        work(taken);
      }
    }
  }

  private void work(Taken taken) throws InterruptedException {
    var batch = new Batch(taken, System::nanoTime);
    try {
      handle(batch, taken);
      batch.releaseUnstarted();
      settle(batch, session.timeout());
    } catch (InterruptedException | CancellationException aborted) {
      batch.releaseUnstarted();
      worker.settleAfterAbort(batch.answers());
      throw aborted;
    }
    batch.reportTo(size);
  }

  /** Returns when the handler has finished, and may start no more of the batch. */
  private void handle(Batch batch, Taken taken) throws InterruptedException {
    Duration interval = taken.lease().dividedBy(3);
    try {
      do {
        Future<?> run = handlers.start(batch, worker::isStopping);
        if (!endsWithin(run, batch.nanosUntilOld())) {
          giveBackPrefetched(batch, interval);
          renewUntilEnd(run, batch, taken.received(), interval);
          return;
        }
      } while (confirmUnstarted(batch, interval));
    } catch (ExecutionException e) { // The pool has failed, not the handler.
      worker.fail(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /** Returns whether the node has said which deliveries may still start. */
  private boolean confirmUnstarted(Batch batch, Duration interval) {
    List<String> tokens = batch.unstartedTokens();
    if (tokens.isEmpty() || worker.isStopping() || batch.nanosUntilOld() <= 0) {
      return false;
    }
    long askedAt = System.nanoTime();
    try {
      Duration timeout = interval.compareTo(DUE_TIMEOUT) < 0 ? interval : DUE_TIMEOUT;
      batch.confirm(leases.due(tokens, timeout), askedAt);
      return true;
    } catch (RuntimeException e) { // The answer that follows reports a lasting failure.
      LOG.log(Level.DEBUG, "releasing deliveries that could not be checked", e);
      return false;
    }
  }

  private void giveBackPrefetched(Batch batch, Duration timeout) {
    batch.releasePrefetched();
    try {
      settle(batch, timeout);
    } catch (RuntimeException e) {
      worker.fail(e); // Throwing would end the worker while its handler is running.
    }
  }

  private void renewUntilEnd(Future<?> run, Batch batch, long leasedAt, Duration firstInterval)
      throws InterruptedException, ExecutionException {
    Duration interval = firstInterval;
    long since = leasedAt;
    while (interval != null && !endsWithin(run, since + interval.toNanos() - System.nanoTime())) {
      since = System.nanoTime();
      String token = batch.runningToken();
      interval = token == null ? null : renew(token, interval);
    }
    run.get();
  }

  /** Returns the time between renewals, or null if the lease cannot be renewed. */
  private @Nullable Duration renew(String token, Duration interval) {
    try {
      return leases.extend(token, interval).dividedBy(3);
    } catch (StaleException e) {
      return null;
    } catch (RuntimeException e) {
      if (e instanceof FirnException failure && failure.retry() != Retry.NO) {
        tolerate(failure, "renew a lease");
        return interval;
      }
      worker.fail(e); // Throwing would end the worker while its handler is running.
      return null;
    }
  }

  /** Sends the answers so far. After a failure they stay in the batch. */
  private void settle(Batch batch, Duration timeout) {
    List<Answer> answers = batch.answers();
    try {
      leases.answer(answers, timeout);
      batch.markSent(answers.size());
    } catch (FirnException e) {
      tolerate(e, "settle a delivery");
    }
  }

  /** Logs a failure that may pass, and throws any other. */
  private void tolerate(FirnException failure, String action) {
    if (failure.retry() == Retry.NO) {
      throw failure;
    }
    LOG.log(
        Level.WARNING,
        "could not " + action + " of the group " + worker.group() + ": " + failure.getMessage());
  }

  private static boolean endsWithin(Future<?> run, long nanos)
      throws InterruptedException, ExecutionException {
    try {
      run.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException stillRunning) {
      return false;
    }
  }
}

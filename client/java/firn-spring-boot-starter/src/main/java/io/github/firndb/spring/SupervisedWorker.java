package io.github.firndb.spring;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.group.Worker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Starts a worker again after it has failed, for example while its user is suspended. Its thread
 * keeps the JVM alive meanwhile, or an application without a web server would exit with status 0.
 */
final class SupervisedWorker {
  private static final Log log = LogFactory.getLog(SupervisedWorker.class);
  private static final long PAUSE_MAX_SECONDS = 30;

  /** A worker that has lasted this long has recovered. */
  private static final long PROBATION_SECONDS = 2;

  private final Supplier<Worker> factory;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile Worker current; // replaced under this object's lock, and never after stop()
  private volatile @Nullable Throwable failure;
  private long pauseSeconds = 1; // only for the supervising thread

  private SupervisedWorker(Supplier<Worker> factory) {
    this.factory = factory;
    current = factory.get();
  }

  static SupervisedWorker start(Supplier<Worker> factory) {
    var worker = new SupervisedWorker(factory);
    var thread = new Thread(worker::supervise, "firn-supervisor-" + worker.current.group());
    thread.setDaemon(false);
    thread.start();
    return worker;
  }

  /** Takes no more events, and returns the last worker, whose handlers may still be running. */
  synchronized Worker stop() {
    stopped.countDown();
    current.stop();
    return current;
  }

  /** Returns why the worker has failed, or null if it is healthy. */
  @Nullable Throwable failure() {
    return failure;
  }

  private void supervise() {
    try {
      while (awaitFailure() && !stopped.await(pauseSeconds, SECONDS)) {
        pauseSeconds = Math.min(2 * pauseSeconds, PAUSE_MAX_SECONDS);
        restart();
      }
    } catch (InterruptedException | RuntimeException e) {
      failure = e;
      log.error("cannot restart the worker of " + current.group() + "; restart the application", e);
      awaitStop();
    }
  }

  private void awaitStop() {
    try {
      stopped.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if the worker has ended without a failure. */
  private boolean awaitFailure() throws InterruptedException {
    CompletableFuture<Void> termination = current.termination();
    try {
      try {
        termination.get(PROBATION_SECONDS, SECONDS);
      } catch (TimeoutException stillRunning) {
        failure = null;
        pauseSeconds = 1;
        termination.get();
      }
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof OtherHistoryException replaced) {
        throw replaced; // A new worker would mix the events of two stores.
      }
      failure = e.getCause();
      log.warn(
          "the worker of "
              + current.group()
              + " starts again in "
              + pauseSeconds
              + " s, after "
              + failure);
      return true;
    }
  }

  private synchronized void restart() {
    if (stopped.getCount() > 0) {
      current = factory.get();
    }
  }
}

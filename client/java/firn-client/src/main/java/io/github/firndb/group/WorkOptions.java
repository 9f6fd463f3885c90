package io.github.firndb.group;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** How a worker runs. Each method returns a copy. */
public final class WorkOptions {
  private static final int BATCH_MAX = 4096;

  final int concurrency;
  final int batch;
  final Duration closeTimeout;
  final @Nullable ThreadFactory threadFactory;

  private WorkOptions(
      int concurrency, int batch, Duration closeTimeout, @Nullable ThreadFactory threadFactory) {
    this.concurrency = concurrency;
    this.batch = batch;
    this.closeTimeout = closeTimeout;
    this.threadFactory = threadFactory;
  }

  /**
   * Returns the options for one handler at a time, batches of up to 256, and a close timeout of 30
   * seconds.
   */
  public static WorkOptions defaults() {
    return new WorkOptions(1, 256, Duration.ofSeconds(30), null);
  }

  /** Sets how many handlers run at once. An ordered group still keeps each stream in order. */
  public WorkOptions concurrency(int concurrency) {
    if (concurrency < 1) {
      throw new IllegalArgumentException("the concurrency is " + concurrency + "; pass at least 1");
    }
    return new WorkOptions(concurrency, batch, closeTimeout, threadFactory);
  }

  /**
   * Sets the most events that one handler takes from the node at once, from 1 to 4096. It still
   * sees them one at a time, and a slow handler takes fewer. A crash repeats up to this many.
   */
  public WorkOptions batch(int batch) {
    if (batch < 1 || batch > BATCH_MAX) {
      throw new IllegalArgumentException("the batch is " + batch + "; pass 1 to " + BATCH_MAX);
    }
    return new WorkOptions(concurrency, batch, closeTimeout, threadFactory);
  }

  /** Sets how long closing the worker, or its client, waits for running handlers. */
  public WorkOptions closeTimeout(Duration timeout) {
    return new WorkOptions(concurrency, batch, requireNotNegative(timeout), threadFactory);
  }

  /**
   * Sets what creates the handlers' threads, such as virtual ones. The worker renews leases on its
   * own platform threads, so that busy handlers cannot hold that up.
   */
  public WorkOptions threadFactory(ThreadFactory factory) {
    return new WorkOptions(concurrency, batch, closeTimeout, requireNonNull(factory, "factory"));
  }

  static Duration requireNotNegative(Duration timeout) {
    if (timeout.isNegative()) {
      throw new IllegalArgumentException("the timeout is " + timeout + "; pass zero or more");
    }
    return timeout;
  }
}

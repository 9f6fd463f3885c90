package io.github.firndb.internal.http;

import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Ends waits from another thread. Cancelling a parent also cancels its children. A parent refers
 * only to the waits in progress, so a child needs no clean-up.
 */
final class Cancellation {
  private final @Nullable Cancellation parent;
  private final Set<Runnable> hooks = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String reason;

  Cancellation(@Nullable Cancellation parent) {
    this.parent = parent;
  }

  void cancel(String reason) {
    this.reason = reason;
    hooks.forEach(Runnable::run);
  }

  boolean isCancelled() {
    return reason != null || (parent != null && parent.isCancelled());
  }

  /** Throws a CancellationException after a cancellation or an interrupt. */
  void check() {
    for (Cancellation scope = this; scope != null; scope = scope.parent) {
      if (scope.reason != null) {
        throw new CancellationException(scope.reason);
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw interrupted();
    }
  }

  /** Returns whether the future has completed in time, normally or not. It is never cancelled. */
  boolean await(CompletableFuture<?> future, long nanos) {
    if (future.isDone()) {
      return true;
    }
    Future<?> wait = future.copy();
    Runnable hook = () -> wait.cancel(false);
    addHook(hook);
    try {
      check();
      wait.get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (CancellationException | ExecutionException | TimeoutException e) {
      check();
    } finally {
      removeHook(hook);
    }
    return future.isDone();
  }

  /** Adds what ends a wait. The caller must then {@link #check} for an earlier cancellation. */
  void addHook(Runnable hook) {
    for (Cancellation scope = this; scope != null; scope = scope.parent) {
      scope.hooks.add(hook);
    }
  }

  void removeHook(Runnable hook) {
    for (Cancellation scope = this; scope != null; scope = scope.parent) {
      scope.hooks.remove(hook);
    }
  }

  void sleep(long nanos) {
    await(new CompletableFuture<>(), nanos);
  }

  /** Restores the thread's interrupt flag, and returns the exception that ends its call. */
  static CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("the thread was interrupted");
  }
}

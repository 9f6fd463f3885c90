package io.github.firndb.internal.http;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the requests in flight, so that a burst of calls does not open a connection for each. It
 * is a fair semaphore whose waits can be cancelled.
 */
@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
final class Turns {
  static final int IN_FLIGHT_MAX = 128;

  private final Set<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
  private int running; // IN_FLIGHT_MAX whenever a call is waiting

  /** Returns whether the turn came in time. If so, the caller must {@link #release} it. */
  boolean acquire(Cancellation cancellation, long nanos) {
    var ticket = new CompletableFuture<Boolean>();
    synchronized (this) {
      if (running < IN_FLIGHT_MAX) {
        running++;
        return true;
      }
      waiting.add(ticket);
    }
    boolean acquired = false;
    try {
      acquired = cancellation.await(ticket, nanos);
      return acquired;
    } finally {
      if (!acquired) {
        withdraw(ticket);
      }
    }
  }

  synchronized void release() {
    if (waiting.isEmpty()) {
      running--;
      return;
    }
    var next = waiting.iterator().next();
    waiting.remove(next);
    next.complete(true);
  }

  private synchronized void withdraw(CompletableFuture<Boolean> ticket) {
    if (!waiting.remove(ticket)) {
      release(); // its turn came just now
    }
  }
}

package io.github.firndb.decide;

import io.github.firndb.error.TimedOutException;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Lets one client's decisions for a stream take turns, so that they do not conflict with each
 * other. A queue only saves retries, so passing it is safe.
 */
final class Queues {
  /**
   * How long decisions wait in a queue that does not move. The first may be waiting for one of
   * them, or for a store that is down.
   */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Set while a thread has a place in a queue of any client. */
  private static final ThreadLocal<Place> OUTERMOST = new ThreadLocal<>();

  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, StreamQueue> byStream =
      new HashMap<>(); // guarded by lock; none is empty

  Queues(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Takes the last place. The same thread must close it. */
  Place join(String stream) {
    lock.lock();
    try {
      StreamQueue queue = byStream.computeIfAbsent(stream, name -> new StreamQueue());
      Place place = new Place(stream, queue, OUTERMOST.get() != null);
      queue.places.add(place);
      if (queue.places.size() == 1) {
        admitFirst(queue);
      }
      if (!place.nested) {
        OUTERMOST.set(place);
      }
      return place;
    } finally {
      lock.unlock();
    }
  }

  private void admitFirst(StreamQueue queue) {
    queue.movedNanos = nanoTime.getAsLong();
    Place first = queue.places.iterator().next();
    first.hasTurn = true;
    first.admitted.signal();
  }

  private static final class StreamQueue {
    final Set<Place> places = new LinkedHashSet<>();
    long movedNanos; // when the first decision got its turn, or last began a try
  }

  /** One decision's place in a queue. */
  final class Place implements AutoCloseable {
    private final String stream;
    private final StreamQueue queue;
    private final boolean nested; // its thread may hold a turn, so it must not wait for a second
    private final Condition admitted = lock.newCondition();
    private boolean hasTurn; // guarded by lock

    private Place(String stream, StreamQueue queue, boolean nested) {
      this.stream = stream;
      this.queue = queue;
      this.nested = nested;
    }

    /** Returns when the decision may make its next try. */
    void awaitTurn(Duration timeout) {
      long began = nanoTime.getAsLong();
      long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
      long patienceNanos = Math.min(STALL_NANOS, timeoutNanos / 2);
      lock.lock();
      try {
        while (!hasTurn) {
          long now = nanoTime.getAsLong();
          long untilStalled = patienceNanos - (now - queue.movedNanos);
          long untilTimeout = timeoutNanos - (now - began);
          if (nested || untilStalled <= 0) {
            return;
          }
          if (untilTimeout <= 0) {
            throw new TimedOutException(
                "too many decisions for \""
                    + stream
                    + "\" were waiting in this client, and nothing was done;"
                    + " make fewer at once, or raise the timeout",
                Json.object().put("stream", stream).build());
          }
          admitted.awaitNanos(Math.min(untilStalled, untilTimeout));
        }
        queue.movedNanos = nanoTime.getAsLong();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException(
            "the decision for \"" + stream + "\" was interrupted, and nothing was done");
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void close() {
      if (!nested) {
        OUTERMOST.remove();
      }
      lock.lock();
      try {
        queue.places.remove(this);
        if (queue.places.isEmpty()) {
          byStream.remove(stream);
        } else if (hasTurn) {
          admitFirst(queue);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}

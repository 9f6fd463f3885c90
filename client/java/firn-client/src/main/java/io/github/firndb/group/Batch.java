package io.github.firndb.group;

import static java.util.Objects.requireNonNull;

import io.github.firndb.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of one take. A handler's thread starts and finishes them in turn, while the slot's
 * thread talks to the node.
 *
 * <p>A prefetched delivery starts only while the node's word that it is due is fresh, because its
 * event may be erased meanwhile. None starts once the batch is old, so a slow handler hoards
 * nothing, and only a running delivery needs its lease renewed.
 */
final class Batch {
  // With less, a distant worker would have to confirm every batch.
  private static final long TAKE_TRUSTED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final long AGE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier nanoTime;
  private final long oldAt;

  // Guarded by this object's lock.
  private final Deque<Json> unstarted;
  private final List<Answer> answers = new ArrayList<>();
  private @Nullable String running;
  private long runningSince;
  private long freshUntil;
  private int started;
  private int finished;
  private long handlerNanos;

  Batch(Taken taken, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    long leaseNanos = taken.lease().toNanos();
    unstarted = new ArrayDeque<>(taken.deliveries());
    oldAt = taken.received() + Math.min(AGE_MAX_NANOS, leaseNanos / 3);
    // The response may have waited long, as during a garbage collection.
    long trusted = taken.asked() + Math.min(TAKE_TRUSTED_NANOS, leaseNanos) - taken.received();
    freshUntil = taken.received() + Math.min(FRESH_NANOS, trusted);
  }

  long nanosUntilOld() {
    return oldAt - nanoTime.getAsLong();
  }

  /** Returns the next delivery, if it may start now. The caller must {@link #finish} it. */
  synchronized @Nullable Json start() {
    long now = nanoTime.getAsLong();
    boolean mayStart = started == 0 || (now - freshUntil < 0 && now - oldAt < 0);
    Json delivery = mayStart ? unstarted.poll() : null;
    if (delivery != null) {
      started++;
      running = tokenOf(delivery);
      runningSince = now;
    }
    return delivery;
  }

  synchronized void finish(Outcome outcome) {
    answers.add(new Answer(requireNonNull(running), outcome));
    running = null;
    finished++;
    handlerNanos += nanoTime.getAsLong() - runningSince;
  }

  /** Returns the token of the running delivery, or of the first if that is yet to start. */
  synchronized @Nullable String runningToken() {
    return started == 0 && !unstarted.isEmpty() ? tokenOf(unstarted.getFirst()) : running;
  }

  synchronized List<String> unstartedTokens() {
    return unstarted.stream().map(Batch::tokenOf).toList();
  }

  /** Keeps what the node has called due. It has taken back the other deliveries itself. */
  synchronized void confirm(Set<String> due, long askedAt) {
    unstarted.removeIf(delivery -> !due.contains(tokenOf(delivery)));
    long now = nanoTime.getAsLong();
    freshUntil = now + Math.max(FRESH_NANOS, now - askedAt); // or a distant node allows no start
  }

  /** Releases the prefetched deliveries that have not started. */
  synchronized void releasePrefetched() {
    releaseAllBut(started == 0 ? 1 : 0);
  }

  synchronized void releaseUnstarted() {
    releaseAllBut(0);
  }

  /** Returns the answers that are not {@link #markSent sent} yet. */
  synchronized List<Answer> answers() {
    return List.copyOf(answers);
  }

  synchronized void markSent(int count) {
    answers.subList(0, count).clear();
  }

  synchronized void reportTo(BatchSize size) {
    size.update(finished, handlerNanos);
  }

  private void releaseAllBut(int kept) {
    while (unstarted.size() > kept) {
      answers.add(new Answer(tokenOf(unstarted.removeLast()), Outcome.RELEASE));
    }
  }

  private static String tokenOf(Json delivery) {
    return delivery.get("token").asString();
  }
}

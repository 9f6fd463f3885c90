package io.github.firndb.group;

import java.util.concurrent.TimeUnit;

/** How many deliveries a slot takes next: as many as its handler lately finished in 25 ms. */
final class BatchSize {
  private static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int GROWTH_MAX = 4;

  private final int max;
  private int size = 1;

  BatchSize(int max) {
    this.max = max;
  }

  int get() {
    return size;
  }

  void update(int finished, long handlerNanos) {
    if (finished > 0) {
      long fitting = TARGET_NANOS * finished / Math.max(1, handlerNanos);
      size = (int) Math.max(1, Math.min(fitting, Math.min(max, GROWTH_MAX * size)));
    }
  }
}

package io.github.firndb.internal.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Lengths of time in the unit of {@link System#nanoTime}. */
final class Nanos {
  static final long MILLISECOND = 1_000_000;
  static final long SECOND = 1000 * MILLISECOND;

  /** About 36 years. A few of these can be added without an overflow. */
  static final long FOREVER = Long.MAX_VALUE / 8;

  private Nanos() {}

  static long of(Duration duration) {
    return Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(duration), FOREVER));
  }

  static long until(long time) {
    return time - System.nanoTime();
  }

  static long since(long time) {
    return System.nanoTime() - time;
  }
}

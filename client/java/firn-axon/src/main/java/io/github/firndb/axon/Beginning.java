package io.github.firndb.axon;

import io.github.firndb.Firn;
import io.github.firndb.Position;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@code began} of a checkpoint: a position and a time, at which hidden events are
 * neither delivered nor missed.
 *
 * <p>A node reports it only at the end of a page, and not if that page catches up. But a processor
 * may stop after any event.
 */
final class Beginning {
  private static final int CLUSTER_VERSION_MIN = 8;

  private Beginning() {}

  /** Returns null if the cluster knows no beginnings. Then it delivers no hidden events. */
  static @Nullable String at(Firn firn, Position position, Instant time) {
    if (position.value() == 0 || firn.cluster().version() < CLUSTER_VERSION_MIN) {
      return null;
    }
    Instant stored = position.time(); // The store's clock may be ahead.
    Instant later = stored != null && stored.isAfter(time) ? stored : time;
    return position.value() + "." + ChronoUnit.MICROS.between(Instant.EPOCH, later);
  }

  /** Returns its position, or 0 if there is none. */
  static long positionOf(@Nullable String began) {
    return began == null ? 0 : Long.parseLong(began.substring(0, began.indexOf('.')));
  }
}

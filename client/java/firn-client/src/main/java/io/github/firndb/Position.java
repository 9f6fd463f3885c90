package io.github.firndb;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A place in the whole store.
 *
 * @param value 1 for the first event; 0 is the place before it
 * @param time that of the event there, if the position is from an event or a result. With it, a
 *     node refuses a position that a restore has lost. Comparisons ignore it
 */
public record Position(long value, @Nullable Instant time) implements Point, Comparable<Position> {
  /** Rejects a negative value. */
  public Position {
    if (value < 0) {
      throw new IllegalArgumentException("the position " + value + " is negative; use 0 or more");
    }
  }

  /** Creates a position that is only a number. */
  public Position(long value) {
    this(value, null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Position position && position.value == value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public int compareTo(Position other) {
    return Long.compare(value, other.value);
  }

  /** Returns the number alone. */
  @Override
  public String toString() {
    return Long.toString(value);
  }
}

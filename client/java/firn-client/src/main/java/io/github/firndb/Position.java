package io.github.firndb;

/**
 * A place in the whole store.
 *
 * @param value 1 for the first event; 0 is the place before it
 */
public record Position(long value) implements Point, Comparable<Position> {
  /** Rejects a negative value. */
  public Position {
    if (value < 0) {
      throw new IllegalArgumentException("the position " + value + " is negative; use 0 or more");
    }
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

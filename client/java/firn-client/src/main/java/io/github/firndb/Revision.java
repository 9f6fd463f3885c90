package io.github.firndb;

/**
 * A place in one stream. As an {@link Expect}, it is the revision of the stream's last event.
 *
 * @param value 0 for the first event
 */
public record Revision(long value) implements Point, Expect, Comparable<Revision> {
  /** Rejects a negative value. */
  public Revision {
    if (value < 0) {
      throw new IllegalArgumentException(
          "the revision " + value + " is negative; use Expect.NONE for a stream without events");
    }
  }

  @Override
  public int compareTo(Revision other) {
    return Long.compare(value, other.value);
  }

  /** Returns the number alone. */
  @Override
  public String toString() {
    return Long.toString(value);
  }
}

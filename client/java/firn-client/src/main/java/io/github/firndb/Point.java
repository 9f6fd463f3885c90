package io.github.firndb;

import java.time.Instant;

/** A point in the store's history, inclusive: a position, a revision of one stream, or a time. */
public sealed interface Point permits Position, Revision, TextPoint {
  /** The point before the first event. */
  Point START = new TextPoint("start");

  /** The point after the last event, when the node gets the request. */
  Point END = new TextPoint("end");

  /** Returns the point at a time, by the clock that stamped the events. */
  static Point of(Instant time) {
    return new TextPoint(time.toString());
  }

  /**
   * Returns a point as the command line writes it: {@code 2026-03-01}, {@code 2h} for two hours
   * ago, or {@code @17} for a position. The node checks the text when the point is used.
   */
  static Point parse(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("the point is empty; use text like 2026-03-01 or 2h");
    }
    return new TextPoint(text);
  }
}

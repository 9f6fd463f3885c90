package io.github.firndb.schedule;

import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import java.time.Duration;
import java.time.Instant;

/**
 * A single due time, to the microsecond.
 *
 * @param text the time as the command line writes it
 */
public record Due(String text) implements Timing {
  /** Rejects empty text. The node checks the rest. */
  public Due {
    Names.require(text, "due time");
  }

  /** Returns a fixed time. */
  public static Due at(Instant time) {
    return new Due(Params.time(time));
  }

  /** Returns a time from now by the leader's clock. A delay that is not positive means now. */
  public static Due in(Duration delay) {
    return new Due(delay.isNegative() || delay.isZero() ? "now" : Params.duration(delay));
  }

  /** Returns the time for text such as {@code 14d}, or a date in the schedule's zone. */
  public static Due parse(String text) {
    return new Due(text);
  }
}

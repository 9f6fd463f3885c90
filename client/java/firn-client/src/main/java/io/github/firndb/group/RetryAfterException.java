package io.github.firndb.group;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown by a handler to fail its attempt, and to set the delay before the next one. */
public class RetryAfterException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Duration DELAY_MAX = Duration.ofHours(24); // A node refuses more.

  private final Duration delay;

  /** Takes a delay, which is cut to 24 hours. Unless it is positive, the backoff applies. */
  public RetryAfterException(Duration delay) {
    this(delay, "the handler asked for a retry");
  }

  /** Also takes the reason that is shown with the event. */
  public RetryAfterException(Duration delay, String reason) {
    this(delay, reason, null);
  }

  /** Also takes a cause for the log. */
  public RetryAfterException(Duration delay, String reason, @Nullable Throwable cause) {
    super(reason, cause);
    this.delay = delay.isNegative() ? Duration.ZERO : Collections.min(List.of(delay, DELAY_MAX));
  }

  /** Returns the delay, or zero for the group's backoff. */
  public final Duration delay() {
    return delay;
  }
}

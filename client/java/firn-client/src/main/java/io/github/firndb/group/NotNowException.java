package io.github.firndb.group;

import java.time.Duration;

/**
 * Like {@link RetryAfterException}, for a sound event that has to wait, as at a rate limit. It
 * spends no attempt.
 */
public class NotNowException extends RetryAfterException {
  private static final long serialVersionUID = 1L;

  /** Takes a delay, which is cut to 24 hours. Unless it is positive, the backoff applies. */
  public NotNowException(Duration delay) {
    this(delay, "not now");
  }

  /** Also takes the reason that is shown with the event. */
  public NotNowException(Duration delay, String reason) {
    super(delay, reason);
  }
}

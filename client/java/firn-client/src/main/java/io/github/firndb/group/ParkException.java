package io.github.firndb.group;

import org.jspecify.annotations.Nullable;

/** Thrown by a handler to park its event without further attempts. */
public class ParkException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Takes the reason that is shown with the parked event. */
  public ParkException(String reason) {
    super(reason);
  }

  /** Takes the reason that is shown with the parked event, and a cause for the log. */
  public ParkException(String reason, @Nullable Throwable cause) {
    super(reason, cause);
  }
}

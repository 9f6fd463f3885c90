package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The call exceeds a limit. */
public final class TooLargeException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public TooLargeException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public TooLargeException(String message, Json problem) {
    super(message, problem, "too-large", Retry.NO);
  }
}

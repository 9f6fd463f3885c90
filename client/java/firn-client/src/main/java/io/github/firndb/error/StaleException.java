package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The answer to a delivery came too late. */
public final class StaleException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public StaleException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public StaleException(String message, Json problem) {
    super(message, problem, "stale", Retry.NO);
  }
}

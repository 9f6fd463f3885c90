package io.github.firndb.error;

import io.github.firndb.json.Json;

/** No leader was found in time. Nothing was done. */
public final class NotLeaderException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public NotLeaderException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public NotLeaderException(String message, Json problem) {
    super(message, problem, "not-leader", Retry.SAFE);
  }
}

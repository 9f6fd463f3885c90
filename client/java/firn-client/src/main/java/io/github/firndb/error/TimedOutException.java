package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The call ran out of time on the node. Nothing was done. */
public final class TimedOutException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public TimedOutException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public TimedOutException(String message, Json problem) {
    super(message, problem, "timeout", Retry.SAFE);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The node is overloaded. Nothing was done. */
public final class BusyException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public BusyException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public BusyException(String message, Json problem) {
    super(message, problem, "busy", Retry.SAFE);
  }
}

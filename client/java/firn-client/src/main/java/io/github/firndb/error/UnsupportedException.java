package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The node is too old for the call, or is not a Firn node. */
public final class UnsupportedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public UnsupportedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public UnsupportedException(String message, Json problem) {
    super(message, problem, "unsupported", Retry.NO);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;

/** Firn has run into a bug of its own. */
public final class InternalException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public InternalException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public InternalException(String message, Json problem) {
    super(message, problem, "internal", Retry.NO);
  }
}

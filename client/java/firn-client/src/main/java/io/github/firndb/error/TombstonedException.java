package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The stream's name is retired permanently. */
public final class TombstonedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public TombstonedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public TombstonedException(String message, Json problem) {
    super(message, problem, "tombstoned", Retry.NO);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The stream was deleted. It can be written again. */
public final class DeletedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public DeletedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public DeletedException(String message, Json problem) {
    super(message, problem, "deleted", Retry.NO);
  }
}

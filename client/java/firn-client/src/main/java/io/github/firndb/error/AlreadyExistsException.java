package io.github.firndb.error;

import io.github.firndb.json.Json;

/** What the call would create already exists. */
public final class AlreadyExistsException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public AlreadyExistsException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public AlreadyExistsException(String message, Json problem) {
    super(message, problem, "already-exists", Retry.NO);
  }
}

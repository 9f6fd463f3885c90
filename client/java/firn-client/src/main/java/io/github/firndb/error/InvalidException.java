package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The call itself is wrong, and would fail again. */
public class InvalidException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public InvalidException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public InvalidException(String message, Json problem) {
    super(message, problem, "invalid", Retry.NO);
  }
}

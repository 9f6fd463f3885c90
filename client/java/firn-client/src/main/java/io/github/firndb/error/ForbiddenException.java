package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The user lacks a permission that the call needs. */
public final class ForbiddenException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public ForbiddenException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public ForbiddenException(String message, Json problem) {
    super(message, problem, "forbidden", Retry.NO);
  }
}

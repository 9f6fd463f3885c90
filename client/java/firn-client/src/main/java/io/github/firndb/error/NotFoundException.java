package io.github.firndb.error;

import io.github.firndb.json.Json;

/** There is no such stream, group, schedule or definition. */
public final class NotFoundException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public NotFoundException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public NotFoundException(String message, Json problem) {
    super(message, problem, "not-found", Retry.NO);
  }
}

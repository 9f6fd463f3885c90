package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The stream has an event with this id and different content. */
public final class IdReusedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public IdReusedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public IdReusedException(String message, Json problem) {
    super(message, problem, "id-reused", Retry.NO);
  }
}

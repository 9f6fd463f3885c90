package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The token or a certificate is missing or not accepted. */
public final class UnauthenticatedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public UnauthenticatedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public UnauthenticatedException(String message, Json problem) {
    super(message, problem, "unauthenticated", Retry.NO);
  }
}

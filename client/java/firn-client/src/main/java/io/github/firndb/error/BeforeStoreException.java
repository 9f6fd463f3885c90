package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The point in time is before the first event. */
public final class BeforeStoreException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public BeforeStoreException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public BeforeStoreException(String message, Json problem) {
    super(message, problem, "before-store", Retry.NO);
  }
}

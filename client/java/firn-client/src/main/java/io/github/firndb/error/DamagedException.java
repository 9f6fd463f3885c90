package io.github.firndb.error;

import io.github.firndb.json.Json;

/** Stored data is corrupt. */
public final class DamagedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public DamagedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public DamagedException(String message, Json problem) {
    super(message, problem, "damaged", Retry.NO);
  }
}

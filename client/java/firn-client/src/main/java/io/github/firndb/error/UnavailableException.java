package io.github.firndb.error;

import io.github.firndb.json.Json;

/** No node could answer in time. Nothing was done. */
public class UnavailableException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public UnavailableException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public UnavailableException(String message, Json problem) {
    super(message, problem, "unavailable", Retry.SAFE);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The leader's disk is full. Nothing was done. */
public final class NoSpaceException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public NoSpaceException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public NoSpaceException(String message, Json problem) {
    super(message, problem, "no-space", Retry.SAFE);
  }
}

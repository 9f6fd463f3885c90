package io.github.firndb.error;

import io.github.firndb.json.Json;

/** An erasure has left personal data, or would. {@code Erasure.of} returns its record. */
public final class IncompleteException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public IncompleteException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public IncompleteException(String message, Json problem) {
    super(message, problem, "incomplete", Retry.NO);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;

/** A fold or an upcaster failed, or an event that the call needs cannot be read. */
public class ProgramException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public ProgramException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public ProgramException(String message, Json problem) {
    super(message, problem, "program", Retry.NO);
  }
}

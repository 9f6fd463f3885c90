package io.github.firndb.error;

import io.github.firndb.json.Json;

/** Only some of the append's events are already stored: those in {@link #ids()}. */
public final class PartialRepeatException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public PartialRepeatException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public PartialRepeatException(String message, Json problem) {
    super(message, problem, "partial-repeat", Retry.NO);
  }
}

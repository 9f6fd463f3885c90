package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The store was restored or replaced since a position or checkpoint was obtained. */
public final class OtherHistoryException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public OtherHistoryException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public OtherHistoryException(String message, Json problem) {
    super(message, problem, "other-history", Retry.NO);
  }
}

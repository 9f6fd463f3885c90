package io.github.firndb.error;

import io.github.firndb.json.Json;

/** The append is already stored, and its stream has since been deleted. */
public final class DeletedSinceException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public DeletedSinceException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public DeletedSinceException(String message, Json problem) {
    super(message, problem, "deleted-since", Retry.NO);
  }
}

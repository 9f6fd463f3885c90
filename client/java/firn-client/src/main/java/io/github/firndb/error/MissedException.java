package io.github.firndb.error;

import io.github.firndb.json.Json;

/** Events were truncated or scavenged before a subscription or a group got them. */
public final class MissedException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public MissedException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public MissedException(String message, Json problem) {
    super(message, problem, "missed", Retry.NO);
  }
}

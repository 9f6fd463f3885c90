package io.github.firndb.error;

import io.github.firndb.json.Json;

/** A constraint of a fold has rejected the append. Nothing was stored. */
public final class ConstraintException extends InvalidException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public ConstraintException(String message, Json problem) {
    super(message, problem);
  }

  /** Returns the constraint, and the event that it rejected. */
  public FailedConstraint constraint() {
    return FailedConstraint.parse(problem().get("constraint"));
  }
}

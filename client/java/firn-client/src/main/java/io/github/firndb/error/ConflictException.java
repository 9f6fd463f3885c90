package io.github.firndb.error;

import io.github.firndb.Expect;
import io.github.firndb.Revision;
import io.github.firndb.json.Json;
import org.jspecify.annotations.Nullable;

/** An expectation or a condition does not hold. Nothing was stored. */
public final class ConflictException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public ConflictException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public ConflictException(String message, Json problem) {
    super(message, problem, "conflict", Retry.NO);
  }

  /** Returns what the append expected of {@link #stream()}, or null if a condition failed. */
  public @Nullable Expect expected() {
    return problem().find("expected").map(ConflictException::expectation).orElse(null);
  }

  /** Returns the stream's revision or {@link Expect#NONE}, or null if a condition failed. */
  public @Nullable Expect actual() {
    return problem().find("actual").map(ConflictException::expectation).orElse(null);
  }

  /** Returns whether the stream was deleted. */
  public boolean deleted() {
    return problem().find("deleted").map(Json::asBoolean).orElse(false);
  }

  /** Returns the event that made a condition fail, or null if an expectation failed. */
  public @Nullable FailedCondition condition() {
    return problem().find("condition").map(FailedCondition::parse).orElse(null);
  }

  private static Expect expectation(Json value) {
    if (value.isNumber()) {
      return new Revision(value.asLong());
    }
    return switch (value.asString()) {
      case "any" -> Expect.ANY;
      case "none" -> Expect.NONE;
      case "exists" -> Expect.EXISTS;
      default -> new Revision(Long.parseLong(value.asString()));
    };
  }
}

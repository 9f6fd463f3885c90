package io.github.firndb.json;

import org.jspecify.annotations.Nullable;

/** A text is not JSON, or a value is missing or of another kind than was asked for. */
public final class JsonException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** Whether the limit on nesting is the cause. */
  private final boolean tooDeep;

  JsonException(String message) {
    this(message, null, false);
  }

  JsonException(String message, Throwable cause) {
    this(message, cause, false);
  }

  private JsonException(String message, @Nullable Throwable cause, boolean tooDeep) {
    super(message, cause);
    this.tooDeep = tooDeep;
  }

  static JsonException tooDeep() {
    return new JsonException(
        "the JSON is nested deeper than " + Json.DEPTH_MAX + " levels; flatten it", null, true);
  }

  /** Returns whether the value may be valid, but is nested deeper than this client allows. */
  public boolean isTooDeep() {
    return tooDeep;
  }
}

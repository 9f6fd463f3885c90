package io.github.firndb.error;

import io.github.firndb.Revision;
import io.github.firndb.json.Json;
import org.jspecify.annotations.Nullable;

/** An event or a state does not fit the class that it was to be read into. */
public final class DecodeException extends ProgramException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public DecodeException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public DecodeException(String message, Json problem) {
    super(message, problem);
  }

  /** Returns the revision of the event or state, if it is known. */
  public @Nullable Revision revision() {
    return problem().find("revision").map(value -> new Revision(value.asLong())).orElse(null);
  }

  /** Returns the event's type, or null for a state. */
  public @Nullable String type() {
    return problem().find("type").map(Json::asString).orElse(null);
  }

  /** Returns a JSON Pointer to the field that does not fit, or null if no field is the cause. */
  public @Nullable String field() {
    return problem().find("field").map(Json::asString).orElse(null);
  }
}

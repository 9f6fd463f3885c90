package io.github.firndb.error;

import io.github.firndb.CommandId;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The change may have been made. To find out, repeat the call with {@link #commandId()}. */
public final class UnknownOutcomeException extends FirnException {
  private static final long serialVersionUID = 1;

  /** Creates an exception without details. */
  public UnknownOutcomeException(String message) {
    this(message, NO_DETAILS);
  }

  /** Creates an exception with the details in a problem object of the HTTP API. */
  public UnknownOutcomeException(String message, Json problem) {
    super(message, problem, "unknown", Retry.SAME_IDS);
  }

  /**
   * Returns the id with which to repeat an append, a decision or an erasure, and otherwise null.
   */
  public @Nullable CommandId commandId() {
    return problem().find("command_id").map(id -> CommandId.of(id.asUuid())).orElse(null);
  }

  /** Returns a copy that names the command and its events. */
  public UnknownOutcomeException withCommand(CommandId command, List<UUID> ids) {
    Json details = problem().toBuilder().put("command_id", command.uuid()).put("ids", ids).build();
    var copy = new UnknownOutcomeException(getMessage(), details);
    copy.initCause(getCause());
    return copy;
  }
}

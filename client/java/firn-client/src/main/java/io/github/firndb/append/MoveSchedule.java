package io.github.firndb.append;

import static java.util.Objects.requireNonNull;

import io.github.firndb.internal.Names;
import io.github.firndb.schedule.Due;

/** Gives a pending schedule another due time. */
public record MoveSchedule(String key, Due due, boolean pendingRequired) implements Part {
  /** Rejects null and an empty key. */
  public MoveSchedule {
    Names.require(key, "schedule key");
    requireNonNull(due, "due");
  }

  /** Moves the schedule if it is pending. */
  public static MoveSchedule of(String key, Due due) {
    return new MoveSchedule(key, due, false);
  }

  /** Returns a copy that makes the append a conflict unless the schedule is pending. */
  public MoveSchedule requirePending() {
    return new MoveSchedule(key, due, true);
  }
}

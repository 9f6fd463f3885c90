package io.github.firndb.append;

import io.github.firndb.internal.Names;

/** Keeps a schedule from firing. */
public record CancelSchedule(String key, boolean pendingRequired) implements Part {
  /** Rejects a null or empty key. */
  public CancelSchedule {
    Names.require(key, "schedule key");
  }

  /** Cancels the schedule. The append succeeds even if it has already fired. */
  public static CancelSchedule of(String key) {
    return new CancelSchedule(key, false);
  }

  /** Returns a copy that makes the append a conflict unless the schedule is pending. */
  public CancelSchedule requirePending() {
    return new CancelSchedule(key, true);
  }
}

package io.github.firndb.append;

import static java.util.Objects.requireNonNull;

import io.github.firndb.internal.Names;
import io.github.firndb.schedule.Timing;
import java.util.List;

/** Appends events when they are due. It replaces a pending schedule with the same key. */
public record SetSchedule(String key, Timing timing, List<Part> parts, boolean pendingRequired)
    implements Part {
  /** Copies the parts, which must be events or conditions. */
  public SetSchedule {
    Names.require(key, "schedule key");
    requireNonNull(timing, "timing");
    parts = List.copyOf(parts);
    for (Part part : parts) {
      if (!(part instanceof NewEvent || part instanceof Check || part instanceof Unless)) {
        throw new IllegalArgumentException(
            "the schedule \""
                + key
                + "\" cannot change a schedule; let the handler of its events do that");
      }
    }
  }

  /** Schedules events, with conditions that are checked when they are due. */
  public static SetSchedule of(String key, Timing timing, Part... parts) {
    return of(key, timing, List.of(parts));
  }

  /** Schedules events, with conditions that are checked when they are due. */
  public static SetSchedule of(String key, Timing timing, List<? extends Part> parts) {
    return new SetSchedule(key, timing, List.copyOf(parts), false);
  }

  /** Returns a copy that makes the append a conflict unless it replaces a pending schedule. */
  public SetSchedule requirePending() {
    return new SetSchedule(key, timing, parts, true);
  }
}

package io.github.firndb.schedule;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored schedule.
 *
 * @param due its due time, or the next occurrence if it recurs
 * @param reason why it was skipped or has failed
 * @param fired the number of firings of a recurring schedule
 * @param lastDue the latest occurrence for which it has fired
 */
public record Schedule(
    String key,
    ScheduleState state,
    Instant due,
    List<String> streams,
    @Nullable String reason,
    @Nullable Recurrence recurrence,
    long fired,
    @Nullable Instant lastDue) {
  /** Copies the streams. */
  public Schedule {
    streams = List.copyOf(streams);
  }
}

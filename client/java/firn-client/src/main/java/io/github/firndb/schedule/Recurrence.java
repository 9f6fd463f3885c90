package io.github.firndb.schedule;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** The rule of a recurring schedule: an interval, or a cron expression in an IANA time zone. */
public record Recurrence(
    @Nullable Duration interval,
    @Nullable String cron,
    @Nullable String timeZone,
    @Nullable Due start,
    @Nullable Instant until,
    @Nullable CatchUp catchUp)
    implements Timing {
  /** Requires exactly one kind of rule. */
  public Recurrence {
    if ((interval == null) == (cron == null)) {
      throw new IllegalArgumentException(
          "the recurrence has no rule, or two; pass either an interval or a cron expression");
    }
  }

  /** Fires after each interval of at least a second. */
  public static Recurrence every(Duration interval) {
    return new Recurrence(interval, null, null, null, null, null);
  }

  /** Fires by five cron fields, such as {@code 0 6 1 * *}, in UTC or the zone of a region. */
  public static Recurrence cron(String expression, ZoneId zone) {
    String name = zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    return new Recurrence(null, expression, name, null, null, null);
  }

  /** Returns a copy with a start. Without one, setting a rule again keeps its next due time. */
  public Recurrence startingAt(Due start) {
    return new Recurrence(interval, cron, timeZone, requireNonNull(start, "start"), until, catchUp);
  }

  /** Returns a copy that has no occurrence after this time. */
  public Recurrence until(Instant until) {
    return new Recurrence(
        interval, cron, timeZone, start, until.truncatedTo(ChronoUnit.MICROS), catchUp);
  }

  /** Returns a copy with a policy. The default is {@link CatchUp#ALL} if it fires at most daily. */
  public Recurrence catchUp(CatchUp catchUp) {
    requireNonNull(catchUp, "catchUp");
    return new Recurrence(interval, cron, timeZone, start, until, catchUp);
  }
}

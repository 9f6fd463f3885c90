package io.github.firndb.internal;

import io.github.firndb.json.Json;
import io.github.firndb.schedule.CatchUp;
import io.github.firndb.schedule.Recurrence;
import io.github.firndb.schedule.Schedule;
import io.github.firndb.schedule.ScheduleState;
import java.util.List;

/** Reads schedules from responses. */
public final class ScheduleParser {
  private ScheduleParser() {}

  /** Returns the schedule that an object describes. */
  public static Schedule parse(Json json) {
    return new Schedule(
        json.get("key").asString(),
        Enums.parse(json.get("state"), ScheduleState.class),
        json.get("due").asInstant(),
        json.find("streams").map(Json::asList).orElse(List.of()).stream()
            .map(Json::asString)
            .toList(),
        json.find("reason").map(Json::asString).orElse(null),
        json.has("every") || json.has("cron") ? recurrence(json) : null,
        json.find("fired").map(Json::asLong).orElse(0L),
        json.find("last_due").map(Json::asInstant).orElse(null));
  }

  private static Recurrence recurrence(Json json) {
    return new Recurrence(
        json.find("every").map(Json::asString).map(Params::parseDuration).orElse(null),
        json.find("cron").map(Json::asString).orElse(null),
        json.find("time_zone").map(Json::asString).orElse(null),
        null,
        json.find("until").map(Json::asInstant).orElse(null),
        Enums.parse(json.get("catch_up"), CatchUp.class));
  }
}

package io.github.firndb.group;

import io.github.firndb.internal.ScheduleParser;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Schedule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is yet to happen for a stream.
 *
 * @param schedules its pending and failed schedules, by due time
 * @param moreSchedules whether there may be further schedules
 * @param groups the groups that follow it, by name
 * @param restricted whether the caller's permissions may hide schedules or groups
 */
public record Outstanding(
    List<StreamSchedule> schedules,
    boolean moreSchedules,
    boolean schedulesPaused,
    List<StreamGroup> groups,
    boolean restricted) {
  /** Copies the lists. */
  public Outstanding {
    schedules = List.copyOf(schedules);
    groups = List.copyOf(groups);
  }

  static Outstanding parse(Json json) {
    return new Outstanding(
        json.get("schedules").asList().stream().map(StreamSchedule::parse).toList(),
        json.get("more_schedules").asBoolean(),
        json.get("schedules_paused").asBoolean(),
        json.get("groups").asList().stream().map(StreamGroup::parse).toList(),
        json.get("restricted").asBoolean());
  }

  /**
   * A schedule that appends to the stream.
   *
   * @param types the types of its events for this stream
   * @param correlationId that of the first of them
   */
  public record StreamSchedule(
      Schedule schedule, List<String> types, @Nullable String correlationId) {
    /** Copies the types. */
    public StreamSchedule {
      types = List.copyOf(types);
    }

    private static StreamSchedule parse(Json json) {
      return new StreamSchedule(
          ScheduleParser.parse(json),
          json.get("types").asList().stream().map(Json::asString).toList(),
          json.find("correlation_id").map(Json::asString).orElse(null));
    }
  }

  /**
   * A group's progress with the stream.
   *
   * @param mayConsume whether the caller may redeliver
   * @param more whether there may be further unhandled events
   */
  public record StreamGroup(
      String group,
      boolean paused,
      int consumers,
      boolean mayConsume,
      List<EventStatus> events,
      boolean more) {
    /** Copies the events. */
    public StreamGroup {
      events = List.copyOf(events);
    }

    private static StreamGroup parse(Json json) {
      return new StreamGroup(
          json.get("group").asString(),
          json.get("paused").asBoolean(),
          json.get("consumers").asInt(),
          json.get("may_consume").asBoolean(),
          json.get("events").asList().stream().map(EventStatus::parse).toList(),
          json.get("more").asBoolean());
    }
  }
}

package io.github.firndb.internal;

import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.Check;
import io.github.firndb.append.MoveSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.append.Unless;
import io.github.firndb.codec.Codec;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Due;
import io.github.firndb.schedule.Recurrence;
import io.github.firndb.schedule.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the body of an append. */
public final class PartEncoder {
  // These numbers are part of a schedule's id in every client.
  private static final int SET = 1;
  private static final int MOVE = 2;
  private static final int CANCEL = 3;

  private PartEncoder() {}

  /** Returns the body. Ids derive from the command, and are left out without one. */
  public static Json encode(List<? extends Part> parts, @Nullable CommandId command, Codec codec) {
    List<Json> events = new ArrayList<>();
    List<Json> conditions = new ArrayList<>();
    List<Json> schedules = new ArrayList<>();
    for (Part part : parts) {
      switch (requireNonNull(part, "part")) {
        case NewEvent event when command != null && event.id() == null ->
            events.add(event.id(command.eventId(events.size())).toJson(codec));
        case NewEvent event -> events.add(event.toJson(codec));
        case Check check ->
            conditions.add(
                Json.object()
                    .put("stream", check.stream())
                    .put("expect", Params.expect(check.expect()))
                    .build());
        case Unless unless -> conditions.add(condition(unless));
        default -> schedules.add(schedule(part, command, codec));
      }
    }
    return Json.object()
        .put("events", events)
        .put("conditions", conditions.isEmpty() ? null : conditions)
        .put("schedules", schedules.isEmpty() ? null : schedules)
        .build();
  }

  /** Returns one condition. */
  public static Json condition(Unless unless) {
    Selection selection = unless.selection();
    Position after = unless.position();
    return Json.object()
        .put(
            "failIfEventsMatch",
            Objects.requireNonNullElse(selection.query(), Query.all()).toJson())
        .put("stream", selection.stream())
        .put("category", selection.category())
        .put("prefix", selection.prefix())
        .put("after", after == null ? null : after.value())
        .put("history", unless.history())
        .build();
  }

  private static Json schedule(Part part, @Nullable CommandId command, Codec codec) {
    if (part instanceof SetSchedule set) {
      Json.Builder json = change(command, SET, set.key(), set.pendingRequired());
      timing(set.timing()).asMap().forEach(json::put);
      encode(set.parts(), null, codec).asMap().forEach(json::put);
      return json.put("schedule", set.key()).build();
    }
    if (part instanceof MoveSchedule move) {
      return change(command, MOVE, move.key(), move.pendingRequired())
          .put("reschedule", move.key())
          .put("due", move.due().text())
          .build();
    }
    CancelSchedule cancel = (CancelSchedule) part;
    return change(command, CANCEL, cancel.key(), cancel.pendingRequired())
        .put("cancel", cancel.key())
        .build();
  }

  private static Json.Builder change(
      @Nullable CommandId command, int action, String key, boolean pendingRequired) {
    return Json.object()
        .put("id", command == null ? null : Ids.named(command.uuid(), action + "\0" + key))
        .put("require_pending", pendingRequired);
  }

  private static Json timing(Timing timing) {
    if (timing instanceof Due due) {
      return Json.object().put("due", due.text()).build();
    }
    Recurrence rule = (Recurrence) timing;
    return Json.object()
        .put("every", rule.interval() == null ? null : Params.duration(rule.interval()))
        .put("cron", rule.cron())
        .put("time_zone", rule.timeZone())
        .put("due", rule.start() == null ? null : rule.start().text())
        .put("until", rule.until() == null ? null : Params.time(rule.until()))
        .put("catch_up", rule.catchUp() == null ? null : Enums.format(rule.catchUp()))
        .build();
  }
}

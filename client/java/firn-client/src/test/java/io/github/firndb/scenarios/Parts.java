package io.github.firndb.scenarios;

import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.Check;
import io.github.firndb.append.MoveSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.append.Unless;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.CatchUp;
import io.github.firndb.schedule.Due;
import io.github.firndb.schedule.Recurrence;
import io.github.firndb.schedule.Timing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the events, conditions and schedules of a step. */
final class Parts {
  private Parts() {}

  static List<Part> of(Arguments step) {
    List<Part> parts = new ArrayList<>();
    step.objects("events")
        .forEach(each -> parts.addAll(Collections.nCopies(each.number("times", 1), event(each))));
    step.objects("conditions").forEach(each -> parts.add(condition(each)));
    step.objects("schedules").forEach(each -> parts.add(schedule(each)));
    return parts;
  }

  private static NewEvent event(Arguments in) {
    String stream = in.text("stream");
    String type = in.text("type");
    Optional<Json> data =
        in.has("json") ? Optional.of(Json.parse(in.text("json"))) : in.find("data");
    NewEvent event =
        data.isPresent() ? NewEvent.of(stream, type, data.get()) : NewEvent.of(stream, type);
    event = in.has("tags") ? event.tags(in.texts("tags")) : event;
    event = in.has("expect") ? event.expect(in.expect("expect")) : event;
    return in.has("id") ? event.id(in.get("id").asUuid()) : event;
  }

  private static Part condition(Arguments in) {
    return in.has("expect")
        ? Check.of(in.text("stream"), in.expect("expect"))
        : Unless.matches(in.selection().matching(in.query("failIfEventsMatch")));
  }

  private static Part schedule(Arguments in) {
    if (in.has("schedule")) {
      return SetSchedule.of(in.text("schedule"), timing(in), of(in));
    }
    return in.has("cancel")
        ? CancelSchedule.of(in.text("cancel"))
        : MoveSchedule.of(in.text("reschedule"), Due.parse(in.text("due")));
  }

  private static Timing timing(Arguments in) {
    if (!in.has("every") && !in.has("cron")) {
      return Due.parse(in.text("due"));
    }
    // The constructor takes the zone as text, so that it is the node that rejects a misspelt one.
    Recurrence rule =
        in.has("every")
            ? Recurrence.every(in.duration("every"))
            : new Recurrence(null, in.text("cron"), in.text("time_zone"), null, null, null);
    rule = in.has("due") ? rule.startingAt(Due.parse(in.text("due"))) : rule;
    rule = in.has("until") ? rule.until(in.get("until").asInstant()) : rule;
    return in.has("catch_up")
        ? rule.catchUp(CatchUp.valueOf(in.text("catch_up").toUpperCase(Locale.ROOT)))
        : rule;
  }
}

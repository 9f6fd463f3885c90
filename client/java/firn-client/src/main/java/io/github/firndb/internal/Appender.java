package io.github.firndb.internal;

import io.github.firndb.CommandId;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.Warning;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.append.Unless;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.ScheduleState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends appends. */
public final class Appender {
  private Appender() {}

  /** Stores all parts or none. Without a command id, it uses a random one. */
  public static Appended append(
      Session session, @Nullable CommandId id, List<? extends Part> parts) {
    Json.Builder mark = Json.object();
    if (id == null) {
      return appendMarked(session, parts, CommandId.random(), mark.build(), _ -> {});
    }
    List<NewEvent> events = only(NewEvent.class, parts);
    if (!events.isEmpty() && events.get(0).id() == null) {
      // The mark keeps decide from taking this append for its own.
      mark.put("id", id.eventId(0));
    }
    return appendMarked(session, parts, id, mark.build(), _ -> {});
  }

  /**
   * Appends with the mark by which a node tells a retry from another command. It may be empty. If
   * {@code onResult} throws, the outcome is unknown, because the events are stored.
   */
  public static Appended appendMarked(
      Session session,
      List<? extends Part> parts,
      CommandId command,
      Json mark,
      Consumer<Appended> onResult) {
    Json given =
        PartEncoder.encode(parts, command, session.codec()).toBuilder()
            .put("command", mark.asMap().isEmpty() ? null : mark)
            .build();
    Json body = Origin.current().applyTo(given);
    try {
      return send(session, body, command, parts, onResult);
    } catch (IdReusedException reused) {
      for (Json earlier : new EarlierAppend(session, parts, given).bodiesOtherThan(body)) {
        try {
          return send(session, earlier, command, parts, onResult);
        } catch (IdReusedException | InvalidException notStored) {
          // Try the next form. A schema may refuse one that was never stored.
        }
      }
      throw reused;
    }
  }

  /** Warns if the node could not check that a decision saw the last match of its query. */
  public static void warnIfLastUnchecked(Session session, Json answer) {
    String stream = answer.find("last_unchecked").map(Json::asString).orElse("");
    if (!stream.isEmpty()) {
      session.warn(
          new Warning(
              "last_unchecked",
              "decide has stored its events, but could not check for a later match in streams such"
                  + " as \""
                  + stream
                  + "\". Events were removed or erased there, or the query lacks the new name of a"
                  + " renamed type. Look for a number that was issued twice; then add that name, or"
                  + " narrow the query"));
    }
  }

  static <T> List<T> only(Class<T> kind, List<? extends Part> parts) {
    return parts.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the positions of the conditions that have no history to reveal a restore. */
  private static List<Position> conditionPoints(List<? extends Part> parts) {
    var all = new TreeSet<Position>();
    for (Part part : parts) {
      if (part instanceof Unless unless && unless.history() == null) {
        Optional.ofNullable(unless.position()).filter(at -> at.time() != null).ifPresent(all::add);
      } else if (part instanceof SetSchedule schedule) {
        all.addAll(conditionPoints(schedule.parts()));
      }
    }
    // Proxies limit headers. A restore loses the highest positions first.
    return all.reversed().stream().limit(64).toList();
  }

  private static Appended send(
      Session session,
      Json body,
      CommandId command,
      List<? extends Part> parts,
      Consumer<Appended> onResult) {
    try {
      return session.change(
          Call.append(body).reliesOn(conditionPoints(parts)),
          answer -> {
            Appended appended = parse(answer);
            warn(session, answer, appended);
            onResult.accept(appended);
            return appended;
          });
    } catch (UnknownOutcomeException unknown) {
      throw unknown.withCommand(
          command,
          body.get("events").asList().stream().map(event -> event.get("id").asUuid()).toList());
    }
  }

  private static void warn(Session session, Json answer, Appended appended) {
    warnIfLastUnchecked(session, answer);
    for (Map.Entry<String, String> doomed : appended.doomed().entrySet()) {
      String message =
          "the schedule \"%s\" is set, but will be skipped: %s"
              .formatted(doomed.getKey(), doomed.getValue());
      session.warn(new Warning("doomed_schedule", message));
    }
    for (Json result : answer.find("schedules").map(Json::asList).orElse(List.of())) {
      if (result.has("warning")) {
        String message =
            "the schedule \"%s\" is set, but %s"
                .formatted(result.get("key").asString(), result.get("warning").asString());
        session.warn(new Warning("schedule", message));
      }
    }
  }

  private static Appended parse(Json answer) {
    Map<String, Appended.Written> streams = new LinkedHashMap<>();
    for (Json write : answer.get("writes").asList()) {
      Revision last = new Revision(write.get("last_revision").asLong());
      List<UUID> ids = write.get("ids").asList().stream().map(Json::asUuid).toList();
      streams.put(write.get("stream").asString(), new Appended.Written(last, ids));
    }
    Map<String, ScheduleState> schedules = new LinkedHashMap<>();
    Map<String, String> doomed = new LinkedHashMap<>();
    for (Json result : answer.find("schedules").map(Json::asList).orElse(List.of())) {
      String key = result.get("key").asString();
      schedules.put(key, Enums.parse(result.get("state"), ScheduleState.class));
      result.find("doomed").ifPresent(reason -> doomed.put(key, reason.asString()));
    }
    boolean hasEvents = answer.has("time");
    Position position =
        Params.parsePosition(answer, "position", hasEvents ? "time" : "checkpoint_time");
    return new Appended(
        position,
        hasEvents ? position.time() : null,
        answer.get("repeated").asBoolean(),
        streams,
        schedules,
        /* partial= */ false,
        answer.find("hidden").map(Json::asBoolean).orElse(false),
        doomed);
  }
}

package io.github.firndb.internal;

import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.error.DeletedException;
import io.github.firndb.error.ForbiddenException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.TombstonedException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Works out how an earlier call may have sent an append whose ids a node reports as reused.
 *
 * <p>A node compares bytes. But the first call may have had another {@link Origin}, or have written
 * the same values in another {@link StoredForm}. So the append is sent again as that call would
 * have sent it, and the node compares the rest.
 */
final class EarlierAppend {
  private final Session session;
  private final List<? extends Part> parts;
  private final Json given;
  private final Map<Json, Optional<Json>> answers = new HashMap<>();

  // What the stored events reveal about the first call.
  private Origin origin = Origin.NONE;
  private boolean differs;

  /** Takes the parts, and their body without an origin. */
  EarlierAppend(Session session, List<? extends Part> parts, Json given) {
    this.session = session;
    this.parts = parts;
    this.given = given;
  }

  /** How an untyped call may have written a typed event that cannot be read. */
  private record Guess(boolean omitsEmptyData, boolean namesVersionOne) {
    static final List<Guess> ALL =
        List.of(
            new Guess(false, false),
            new Guess(true, false),
            new Guess(false, true),
            new Guess(true, true));

    Json applyTo(Json event) {
      Json.Builder form = event.toBuilder();
      if (omitsEmptyData && event.get("data").equals(StoredForm.NO_FIELDS)) {
        form.put("data", null);
      }
      if (namesVersionOne && !event.has("schema")) {
        form.put("schema", 1);
      }
      return form.build();
    }
  }

  List<Json> bodiesOtherThan(Json sent) {
    Map<String, Json> distinct = new LinkedHashMap<>(); // by text, since the order of fields counts
    for (Guess guess : Guess.ALL) {
      Json form =
          given.toBuilder()
              .put("schedules", given.has("schedules") ? schedules(guess) : null)
              .put("events", events(guess))
              .build();
      if (differs) {
        return List.of();
      }
      for (Json body : List.of(origin.applyTo(form), form)) {
        distinct.put(body.toString(), body);
      }
    }
    distinct.remove(sent.toString());
    return List.copyOf(distinct.values());
  }

  private List<Json> events(Guess guess) {
    List<NewEvent> events = Appender.only(NewEvent.class, parts);
    List<Json> forms = new ArrayList<>();
    for (int i = 0; i < events.size() && !differs; i++) {
      Json encoded = given.get("events").get(i);
      forms.add(form(events.get(i), encoded, findEvent(encoded, /* raw= */ true), guess));
    }
    return forms;
  }

  private List<Json> schedules(Guess guess) {
    Iterator<SetSchedule> sets = Appender.only(SetSchedule.class, parts).iterator();
    List<Json> forms = new ArrayList<>();
    for (Json change : given.get("schedules").asList()) {
      forms.add(change.has("schedule") ? schedule(sets.next(), change, guess) : change);
    }
    return forms;
  }

  private Json schedule(SetSchedule set, Json change, Guess guess) {
    List<Json> stored =
        lookUp("schedule", Map.of("key", set.key()))
            .filter(schedule -> schedule.get("id").equals(change.get("id")))
            .flatMap(schedule -> schedule.find("events"))
            .map(Json::asList)
            .orElse(List.of());
    List<NewEvent> events = Appender.only(NewEvent.class, set.parts());
    List<Json> forms = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      Json copy = i < stored.size() ? stored.get(i) : null;
      forms.add(form(events.get(i), change.get("events").get(i), copy, guess));
    }
    return change.toBuilder().put("events", forms).build();
  }

  private Json form(NewEvent event, Json encoded, @Nullable Json stored, Guess guess) {
    if (stored != null) {
      learnOrigin(encoded, stored);
      StoredForm form = new StoredForm(event, encoded, session.codec());
      if (form.hasContentOf(stored) || isUpcastTo(form, stored)) {
        return form.writtenLike(stored);
      }
      // This saves the remaining look-ups. Only a node can compare an erased or scheduled event.
      differs |= stored.has("position") && !stored.has("erased");
    }
    return event.isTyped() ? guess.applyTo(encoded) : encoded;
  }

  /** Reports whether upcasters turn an event of an earlier version into the given one. */
  private boolean isUpcastTo(StoredForm form, Json stored) {
    boolean isOlder = StoredForm.version(stored) < StoredForm.version(form.encoded());
    if (!isOlder || !form.event().isTyped() || !stored.has("position")) {
      return false;
    }
    Json upcast = findEvent(form.encoded(), /* raw= */ false);
    return upcast != null && !upcast.has("fault") && form.hasContentOf(upcast);
  }

  /** Takes from a stored event the fields that the caller has left to the context. */
  private void learnOrigin(Json encoded, Json stored) {
    boolean hasOwnCause = encoded.has("causation_id") || !encoded.has("id"); // or is scheduled
    boolean hasOwnTrace = StoredForm.metadata(encoded).has("traceparent");
    Map<String, String> trace = Tracing.traceOf(StoredForm.metadata(stored));
    origin =
        new Origin(
            encoded.has("correlation_id") ? origin.correlationId() : text(stored, "correlation_id"),
            hasOwnCause ? origin.causationId() : text(stored, "causation_id"),
            hasOwnTrace || trace.isEmpty() ? origin.trace() : trace);
  }

  private static @Nullable String text(Json json, String field) {
    return json.find(field).map(Json::asString).orElse(null);
  }

  private @Nullable Json findEvent(Json encoded, boolean raw) {
    return lookUp("events", Map.of("id", encoded.get("id"), "raw", raw, "base64", true)).stream()
        .flatMap(page -> page.get("events").asList().stream())
        .filter(stored -> stored.get("stream").equals(encoded.get("stream")))
        .findFirst()
        .orElse(null);
  }

  private Optional<Json> lookUp(String path, Map<String, Object> params) {
    return answers.computeIfAbsent(Json.of(params), key -> fetch(Call.get(path).params(params)));
  }

  private Optional<Json> fetch(Call call) {
    try {
      return Optional.of(session.call(call));
    } catch (ForbiddenException | NotFoundException | DeletedException | TombstonedException e) {
      return Optional.empty();
    }
  }
}

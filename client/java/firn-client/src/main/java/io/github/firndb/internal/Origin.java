package io.github.firndb.internal;

import io.github.firndb.Correlation;
import io.github.firndb.json.Json;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What the caller's context adds to appended events: their correlation, causation and trace. */
record Origin(
    @Nullable String correlationId, @Nullable String causationId, Map<String, String> trace) {
  static final Origin NONE = new Origin(null, null, Map.of());

  static Origin current() {
    Optional<Correlation> scope = Correlation.current();
    return new Origin(
        scope.map(Correlation::correlationId).orElse(null),
        scope.map(Correlation::causationId).orElse(null),
        Tracing.currentTrace());
  }

  /** Fills in what the events and schedules of an append leave open. */
  Json applyTo(Json body) {
    if (equals(NONE)) {
      return body;
    }
    return replaceEach(
        replaceEach(body, "events", this::applyToEvent), "schedules", this::applyToSchedule);
  }

  private Json applyToEvent(Json event) {
    Json.Builder filled = withIds(event);
    if (!trace.isEmpty() && !event.has("metadata_base64")) {
      filled.put("metadata", Tracing.withTrace(event.find("metadata").orElse(Json.NULL), trace));
    }
    return filled.build();
  }

  /** The node makes the schedule the cause of its events, and passes its correlation on to them. */
  private Json applyToSchedule(Json change) {
    return withIds(new Origin(null, null, trace).applyTo(change)).build();
  }

  private Json.Builder withIds(Json json) {
    return json.toBuilder()
        .put(
            "correlation_id", json.find("correlation_id").map(Json::asString).orElse(correlationId))
        .put("causation_id", json.find("causation_id").map(Json::asString).orElse(causationId));
  }

  private static Json replaceEach(Json body, String field, UnaryOperator<Json> change) {
    return body.has(field)
        ? body.toBuilder()
            .put(field, body.get(field).asList().stream().map(change).toList())
            .build()
        : body;
  }
}

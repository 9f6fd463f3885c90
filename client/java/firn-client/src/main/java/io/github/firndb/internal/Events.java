package io.github.firndb.internal;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.error.ProgramException;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads stored events from responses. */
public final class Events {
  private Events() {}

  /** Returns an event that was requested with {@code base64=true}. */
  public static Event<Payload> parse(Json json) {
    Instant time = json.get("time").asInstant();
    return new Event<>(
        json.get("stream").asString(),
        json.get("type").asString(),
        payload(json.get("data_base64")),
        new Revision(json.get("revision").asLong()),
        new Position(json.get("position").asLong(), time),
        json.get("id").asUuid(),
        time,
        tagsOf(json),
        payload(json.get("metadata_base64")),
        json.get("schema").asLong(),
        json.find("content_type").map(Json::asString).orElse("application/json"),
        json.find("correlation_id").map(Json::asString).orElse(null),
        json.find("causation_id").map(Json::asString).orElse(null),
        json.find("occurred").map(Json::asInstant).orElse(null),
        json.find("actor").map(Json::asString).orElse(null),
        json.find("fault").map(fault -> fault.get("message").asString()).orElse(null),
        json.find("erased").map(Json::asBoolean).orElse(false),
        json.find("stored_type").map(Json::asString).orElse(null));
  }

  /** Returns the tags of a new or stored event. */
  public static List<String> tagsOf(Json event) {
    return event
        .find("tags")
        .map(tags -> tags.asList().stream().map(Json::asString).toList())
        .orElse(List.of());
  }

  /** Returns the exception for an event that has a fault. */
  public static ProgramException faultOf(Event<?> event) {
    String message =
        "the event at position %s, %s at revision %s of \"%s\": %s"
            .formatted(
                event.position(), event.type(), event.revision(), event.stream(), event.fault());
    return new ProgramException(
        message,
        Json.object()
            .put("stream", event.stream())
            .put("positions", List.of(event.position().value()))
            .build());
  }

  static Payload payload(Json base64) {
    return Payload.ofBase64(base64.asString());
  }

  /** Parses a payload that need not be JSON. */
  static Optional<Json> tryJson(Payload payload) {
    try {
      return Optional.of(payload.json());
    } catch (JsonException notJson) {
      return Optional.empty();
    }
  }
}

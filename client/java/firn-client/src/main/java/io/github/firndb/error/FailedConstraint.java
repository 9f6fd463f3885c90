package io.github.firndb.error;

import io.github.firndb.json.Json;

/**
 * A constraint of a fold that has rejected an event.
 *
 * @param index the event's index among all events of the append
 */
public record FailedConstraint(String name, String fold, String stream, int index) {
  static FailedConstraint parse(Json json) {
    return new FailedConstraint(
        json.get("name").asString(),
        json.get("fold").asString(),
        json.get("stream").asString(),
        json.get("index").asInt());
  }
}

package io.github.firndb.error;

import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.json.Json;
import java.util.UUID;

/**
 * The first event that matches a condition of an append.
 *
 * @param index the condition's index among the append's conditions on queries
 */
public record FailedCondition(
    int index, String stream, Revision revision, Position position, String type, UUID id) {
  static FailedCondition parse(Json json) {
    return new FailedCondition(
        json.get("index").asInt(),
        json.get("stream").asString(),
        new Revision(json.get("revision").asLong()),
        new Position(json.get("position").asLong()),
        json.get("type").asString(),
        json.get("id").asUuid());
  }
}

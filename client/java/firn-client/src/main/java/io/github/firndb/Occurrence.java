package io.github.firndb;

import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.time.Instant;
import java.util.Optional;

/**
 * One firing of a recurring schedule.
 *
 * @param due the latest occurrence whose time had come
 * @param missed the number of earlier ones that get no firing of their own
 * @param firstDue the earliest of those, or else {@code due}
 */
public record Occurrence(Instant due, long missed, Instant firstDue) {
  static Optional<Occurrence> in(Payload metadata) {
    try {
      return metadata.json().find("$occurrence").map(Occurrence::parse);
    } catch (JsonException otherForm) {
      // Metadata can be anything, and need not be JSON.
      return Optional.empty();
    }
  }

  private static Occurrence parse(Json json) {
    return new Occurrence(
        json.get("due").asInstant(),
        json.get("missed").asLong(),
        json.get("first_due").asInstant());
  }
}

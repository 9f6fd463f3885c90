package io.github.firndb.group;

import io.github.firndb.json.Json;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What idle groups have not handled, summed over the groups.
 *
 * @param retrying the events whose next attempt is more than a second away
 * @param nextRetry the time of the first such attempt
 */
public record Idle(long parked, long retrying, @Nullable Instant nextRetry) {
  static Idle parse(Json json) {
    return new Idle(
        json.get("parked").asLong(),
        json.get("retrying").asLong(),
        json.find("next_retry").map(Json::asInstant).orElse(null));
  }
}

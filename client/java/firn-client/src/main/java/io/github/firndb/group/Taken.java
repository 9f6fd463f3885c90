package io.github.firndb.group;

import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.List;

/**
 * A node's response to a take. The times are those of {@link System#nanoTime}.
 *
 * @param deliveries the first is for the free handler, and the others are prefetched
 * @param asked when the request was sent; no lease began earlier
 */
record Taken(List<Json> deliveries, Duration lease, long asked, long received) {
  static Duration leaseOf(Json response) {
    return Duration.ofNanos(
        response.get("lease_seconds").asDecimal().movePointRight(9).longValue());
  }
}

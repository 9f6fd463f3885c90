package io.github.firndb.stream;

import io.github.firndb.Revision;
import io.github.firndb.json.Json;

/**
 * A saved state of a stream.
 *
 * @param needed whether it covers hidden events, and so cannot be recomputed
 * @param partial whether it lacks events that were hidden when it was saved
 * @param whole whether it is neither partial nor corrupt
 */
public record Snapshot(
    String fold,
    String version,
    Revision revision,
    long bytes,
    boolean needed,
    boolean partial,
    boolean whole) {
  static Snapshot parse(Json json) {
    return new Snapshot(
        json.get("fold").asString(),
        json.get("version").asString(),
        new Revision(json.get("revision").asLong()),
        json.get("bytes").asLong(),
        json.get("needed").asBoolean(),
        json.get("partial").asBoolean(),
        json.get("whole").asBoolean());
  }
}

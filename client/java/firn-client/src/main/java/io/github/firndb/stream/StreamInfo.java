package io.github.firndb.stream;

import io.github.firndb.Revision;
import io.github.firndb.internal.Enums;
import io.github.firndb.json.Json;

/**
 * A summary of a stream.
 *
 * @param revision that of its last event
 * @param events the number of its visible events
 */
public record StreamInfo(String name, Life life, Revision revision, long events) {
  /** Whether a stream is deleted. */
  public enum Life {
    /** It can be read and written. */
    LIVE,
    /** It was deleted, and can be written again. */
    DELETED,
    /** It was deleted for good. */
    TOMBSTONED
  }

  static StreamInfo parse(Json json) {
    return new StreamInfo(
        json.get("stream").asString(),
        Enums.parse(json.get("life"), Life.class),
        new Revision(json.get("revision").asLong()),
        json.get("events").asLong());
  }
}

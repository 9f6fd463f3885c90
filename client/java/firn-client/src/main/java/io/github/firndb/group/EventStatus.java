package io.github.firndb.group;

import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of an event in a group. A hidden event has no id and no type.
 *
 * @param lastError empty if there is none, or if the event was erased or hidden since
 * @param time the end of its lease, its next attempt, or when it was parked or dropped
 * @param waitsFor the event that is delivered before a waiting one
 */
public record EventStatus(
    Revision revision,
    Position position,
    @Nullable UUID id,
    @Nullable String type,
    State state,
    int failures,
    String lastError,
    @Nullable Instant time,
    @Nullable Revision waitsFor) {
  /** How far the group is with an event. */
  public enum State {
    /** It is yet to be delivered. */
    PENDING,
    /** A worker holds it. */
    IN_FLIGHT,
    /** An attempt has failed, and another will follow. */
    RETRYING,
    /** It waits to be replayed or dropped. */
    PARKED,
    /** An earlier event of its stream is parked or retrying. */
    WAITING,
    /** A worker has acknowledged it. */
    HANDLED,
    /** It was given up without being handled. */
    DROPPED,
    /** The group is past it, but may not have delivered it. */
    PASSED,
    /** A state of a later release. */
    UNKNOWN
  }

  static EventStatus parse(Json json) {
    String state = json.get("state").asString();
    return new EventStatus(
        new Revision(json.get("revision").asLong()),
        new Position(json.get("position").asLong()),
        json.find("id").map(Json::asUuid).orElse(null),
        json.find("type").map(Json::asString).orElse(null),
        Stream.of(State.values())
            .filter(known -> known.name().equalsIgnoreCase(state))
            .findFirst()
            .orElse(State.UNKNOWN),
        json.get("failures").asInt(),
        json.get("last_error").asString(),
        json.find("time").map(Json::asInstant).orElse(null),
        json.find("waits_for").map(Json::asLong).map(Revision::new).orElse(null));
  }
}

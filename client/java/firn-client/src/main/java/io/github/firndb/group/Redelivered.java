package io.github.firndb.group;

import io.github.firndb.Position;
import io.github.firndb.json.Json;

/**
 * Counts the events of a redelivery, in total and by the state that they had.
 *
 * @param handled handled, dropped or passed events, which are delivered again
 * @param parked these are replayed, and the events that wait for them follow
 * @param retrying these are delivered at once, from attempt 1
 * @param waiting these are delivered ahead of the parked event that they wait for
 * @param pending these are already on their way, and are not delivered twice
 * @param through the position up to which events were selected
 * @param estimated whether fewer may arrive, because a KurrentDB subscription has its own filter
 */
public record Redelivered(
    int count,
    int handled,
    int parked,
    int retrying,
    int waiting,
    int pending,
    Position through,
    boolean estimated) {
  static Redelivered parse(Json json) {
    return new Redelivered(
        json.get("count").asInt(),
        json.get("handled").asInt(),
        json.get("parked").asInt(),
        json.get("retrying").asInt(),
        json.get("waiting").asInt(),
        json.get("pending").asInt(),
        new Position(json.get("through").asLong()),
        json.find("estimated").map(Json::asBoolean).orElse(false));
  }
}

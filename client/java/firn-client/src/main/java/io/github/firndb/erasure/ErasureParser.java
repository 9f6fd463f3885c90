package io.github.firndb.erasure;

import io.github.firndb.Position;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads an erasure from the HTTP API, which leaves out most empty fields. */
final class ErasureParser {
  private static final UUID DRY_RUN_ID = new UUID(0, 0);

  private ErasureParser() {}

  static Erasure parse(Json json) {
    UUID id = json.get("id").asUuid();
    return new Erasure(
        id.equals(DRY_RUN_ID) ? null : id,
        text(json, "stream"),
        text(json, "subject"),
        text(json, "prefix"),
        list(json, "stream_prefixes", Json::asString),
        text(json, "actor"),
        time(json, "requested"),
        time(json, "finished"),
        new Position(number(json, "through")),
        json.get("events").asLong(),
        json.get("schedules").asLong(),
        number(json, "stream_count"),
        list(json, "types", ErasureParser::type),
        list(json, "unruled", ErasureParser::type),
        list(json, "unattributed", Json::asString),
        list(json, "findings", ErasureParser::finding),
        flag(json, "incomplete"),
        flag(json, "checked"),
        flag(json, "repeated"),
        json.get("purged").asBoolean(),
        list(json, "nodes", ErasureParser::node),
        time(json, "backups_until"),
        list(json, "other_histories", Json::asUuid),
        list(json, "streams", Json::asString),
        list(json, "needs_force", Json::asString),
        number(json, "shared_events"),
        list(json, "matches", ErasureParser::prefix),
        list(json, "near_misses", ErasureParser::prefix),
        list(json, "unhandled", ErasureParser::group),
        flag(json, "groups_checked"));
  }

  private static Erasure.TypeCount type(Json json) {
    return new Erasure.TypeCount(
        json.get("type").asString(),
        json.get("events").asLong(),
        list(json, "fields", Json::asString));
  }

  private static Erasure.Finding finding(Json json) {
    return new Erasure.Finding(
        json.get("kind").asString(),
        text(json, "type"),
        text(json, "path"),
        text(json, "detail"),
        number(json, "events"),
        list(json, "positions", item -> new Position(item.asLong())));
  }

  private static Erasure.Node node(Json json) {
    return new Erasure.Node(json.get("id").asString(), time(json, "purged"));
  }

  private static Erasure.PrefixCount prefix(Json json) {
    return new Erasure.PrefixCount(json.get("prefix").asString(), json.get("streams").asLong());
  }

  private static Erasure.GroupCount group(Json json) {
    return new Erasure.GroupCount(
        text(json, "group"), json.get("events").asLong(), json.get("parked").asLong());
  }

  private static @Nullable String text(Json json, String name) {
    return json.find(name).map(Json::asString).orElse(null);
  }

  private static @Nullable Instant time(Json json, String name) {
    return json.find(name).map(Json::asInstant).orElse(null);
  }

  private static long number(Json json, String name) {
    return json.find(name).map(Json::asLong).orElse(0L);
  }

  private static boolean flag(Json json, String name) {
    return json.find(name).map(Json::asBoolean).orElse(false);
  }

  private static <T> List<T> list(Json json, String name, Function<Json, T> item) {
    return json.find(name).map(Json::asList).orElse(List.of()).stream().map(item).toList();
  }
}

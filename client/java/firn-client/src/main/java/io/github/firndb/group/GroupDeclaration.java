package io.github.firndb.group;

import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Creates or updates a group, and writes nothing if it is already as declared. */
final class GroupDeclaration {
  private static final List<String> SELECTION =
      List.of("stream", "category", "query", "types", "type_prefixes", "stream_prefixes");

  private final Session session;
  private final Group group;
  private final String path;

  GroupDeclaration(Session session, Group group) {
    this.session = session;
    this.group = group;
    this.path = Groups.path(group.name());
  }

  void apply() {
    Json current;
    try {
      current = read();
    } catch (NotFoundException e) {
      if (isManaged() || create()) {
        return;
      }
      current = read();
    }
    update(current);
  }

  private Json read() {
    return session.call(Call.get(path)).get("group");
  }

  /** Returns false if another process was faster. */
  private boolean create() {
    Json.Builder body = group.settings.toBuilder().put("name", group.name());
    group.selection.asMap().forEach(body::put);
    if (group.selection.asMap().isEmpty()) {
      body.put("all", true);
    }
    if (group.from != null) {
      body.put(
          "from",
          Params.point(
              group.from, group.selection.find("stream").map(Json::asString).orElse(null)));
    }
    try {
      Call create = Call.post("groups").body(body.build()).reliesOn(group.from);
      session.call(create.key(UUID.randomUUID().toString()).changes());
      return true;
    } catch (AlreadyExistsException e) {
      return false;
    }
  }

  private void update(Json current) {
    if (fits(current) || isManaged()) {
      return;
    }
    if (!agree(current, group.selection, SELECTION)) {
      throw new AlreadyExistsException(
          "the group %s follows %s, not %s; "
                  .formatted(
                      group.name(), describeSelection(current), describeSelection(group.selection))
              + "change that with firn apply or firn group update, which keep its progress");
    }
    session.call(Call.patch(path).body(group.settings).changes());
  }

  /** Returns whether {@code firn apply} has set or deleted the group, which then stays as it is. */
  private boolean isManaged() {
    Json history;
    try {
      history = session.call(Call.get(path + "/versions"));
    } catch (NotFoundException neverDefined) {
      return false;
    }
    boolean managed = history.find("managed").map(Json::asBoolean).orElse(false);
    List<Json> had = // a node of 0.6 shows none
        history.get("definitions").asList().stream()
            .flatMap(version -> version.find("group").stream())
            .toList();
    if (managed && !had.isEmpty() && had.stream().noneMatch(this::fits)) {
      throw new AlreadyExistsException(
          "firn apply manages the group %s, and no version of it is like this one;"
                  .formatted(group.name())
              + " change its file instead, and remove this declaration");
    }
    return managed;
  }

  private boolean fits(Json stored) {
    return agree(stored, group.selection, SELECTION)
        && agree(stored, group.settings, group.settings.asMap().keySet());
  }

  private static boolean agree(Json one, Json other, Collection<String> fields) {
    return fields.stream().allMatch(field -> meaning(one, field).equals(meaning(other, field)));
  }

  /** Returns a field without its spelling, because a node normalises what it stores. */
  private static Object meaning(Json object, String field) {
    Optional<Json> value = object.find(field);
    return switch (field) {
      case "lease", "retry_min", "retry_max", "hold" ->
          value.map(Json::asString).map(Params::parseDuration);
      case "concurrency" -> value.map(Json::asLong).orElse(0L);
      case "rate" -> meaningOfRate(value.map(Json::asString).orElse("none"));
      case "ordered", "erasures" -> value.map(Json::asBoolean).orElse(false);
      case "types", "tags", "bypass_types", "type_prefixes", "stream_prefixes" ->
          Set.copyOf(value.map(Json::asList).orElse(List.of()));
      case "query" ->
          value.flatMap(query -> query.find("items")).stream()
              .flatMap(items -> items.asList().stream())
              .map(item -> List.of(meaning(item, "types"), meaning(item, "tags")))
              .collect(Collectors.toSet());
      default -> value;
    };
  }

  private static Object meaningOfRate(String rate) {
    String[] parts = rate.replaceFirst("/(?=\\D)", "/1").split("/", 2);
    return parts.length == 2 ? List.of(parts[0], Params.parseDuration(parts[1])) : rate;
  }

  private static String describeSelection(Json object) {
    List<String> parts =
        SELECTION.stream()
            .filter(object::has)
            .map(field -> field + " " + object.get(field))
            .toList();
    return parts.isEmpty() ? "all streams" : String.join(" and ", parts);
  }
}

package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.CommandId;
import io.github.firndb.Expect;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An object of a scenario. It notes which fields are read, so that none is ignored. */
final class Arguments {
  private final Json json;
  private final Set<String> unread;
  private final List<Arguments> children = new ArrayList<>();

  Arguments(Json json) {
    this.json = json;
    this.unread = new HashSet<>(json.asMap().keySet());
  }

  boolean has(String name) {
    return json.has(name);
  }

  Json get(String name) {
    unread.remove(name);
    return json.get(name);
  }

  Optional<Json> find(String name) {
    return has(name) ? Optional.of(get(name)) : Optional.empty();
  }

  String text(String name) {
    return get(name).asString();
  }

  int number(String name) {
    return get(name).asInt();
  }

  int number(String name, int otherwise) {
    return has(name) ? number(name) : otherwise;
  }

  boolean flag(String name) {
    return has(name) && get(name).asBoolean();
  }

  List<Json> list(String name) {
    return has(name) ? get(name).asList() : List.of();
  }

  String[] texts(String name) {
    return list(name).stream().map(Json::asString).toArray(String[]::new);
  }

  Duration duration(String name) {
    String text = text(name);
    return text.endsWith("ms")
        ? Duration.ofMillis(Long.parseLong(text.replace("ms", "")))
        : Duration.parse("PT" + text);
  }

  Position position(String name) {
    return new Position(get(name).asLong());
  }

  Point point(String name) {
    return get(name).isNumber() ? position(name) : Point.of(get(name).asInstant());
  }

  CommandId commandId(String name) {
    return CommandId.of(text(name));
  }

  Expect expect(String name) {
    if (get(name).isNumber()) {
      return new Revision(number(name));
    }
    return switch (text(name)) {
      case "any" -> Expect.ANY;
      case "none" -> Expect.NONE;
      case "exists" -> Expect.EXISTS;
      default -> throw unknown(name);
    };
  }

  Query query(String name) {
    return object(name).objects("items").stream()
        .map(item -> Query.of(List.of(item.texts("types")), List.of(item.texts("tags"))))
        .reduce(Query::or)
        .orElseThrow();
  }

  Selection selection() {
    Selection selection = Selection.all();
    if (has("stream")) {
      selection = Selection.stream(text("stream"));
    } else if (has("category")) {
      selection = Selection.category(text("category"));
    }
    selection = has("prefix") ? selection.withPrefix(text("prefix")) : selection;
    return has("query") ? selection.matching(query("query")) : selection;
  }

  Arguments object(String name) {
    return child(get(name));
  }

  List<Arguments> objects(String name) {
    return list(name).stream().map(this::child).toList();
  }

  AssertionError unknown(String name) {
    return new AssertionError("unknown value of " + name + ": " + get(name));
  }

  void assertAllRead() {
    assertThat(unread).as("unknown arguments").isEmpty();
    children.forEach(Arguments::assertAllRead);
  }

  private Arguments child(Json object) {
    Arguments child = new Arguments(object);
    children.add(child);
    return child;
  }
}

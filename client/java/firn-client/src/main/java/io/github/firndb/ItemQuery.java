package io.github.firndb;

import io.github.firndb.internal.Names;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.stream.Stream;

/** A query with at least one item. */
record ItemQuery(List<Query.Item> items) implements Query {
  @Override
  public Query tagged(String... tags) {
    if (tags.length == 0) {
      throw new IllegalArgumentException("tagged got no tags; pass at least one");
    }
    List<String> added = Names.requireAll(List.of(tags), "tag");
    return new ItemQuery(
        items.stream().map(item -> new Item(item.types(), concat(item.tags(), added))).toList());
  }

  @Override
  public Query or(Query other) {
    return new ItemQuery(concat(items, other.items()));
  }

  @Override
  public Json toJson() {
    return Json.object().put("items", items.stream().map(ItemQuery::encode).toList()).build();
  }

  @Override
  public String toString() {
    return toJson().toString();
  }

  private static Json encode(Item item) {
    if (item.types().isEmpty() && item.tags().isEmpty()) {
      return Json.object().put("all", true).build();
    }
    return Json.object()
        .put("types", item.types().isEmpty() ? null : item.types())
        .put("tags", item.tags().isEmpty() ? null : item.tags())
        .build();
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}

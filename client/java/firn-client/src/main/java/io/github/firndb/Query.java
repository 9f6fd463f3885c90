package io.github.firndb;

import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Names;
import io.github.firndb.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Selects events by their types and tags, in a read or a condition. It is immutable. */
public sealed interface Query permits ItemQuery {
  // In a class, types("A").tags("b") would compile, and drop the types.

  /** Selects every event outside the system streams. */
  static Query all() {
    return new ItemQuery(List.of(new Item(List.of(), List.of())));
  }

  /** Selects events with one of the types. */
  static Query types(String... types) {
    return of(List.of(types), List.of());
  }

  /** Selects events of these classes or sealed interfaces, in any schema version. */
  static Query types(Class<?>... classes) {
    return of(
        Stream.of(classes).flatMap(c -> EventClasses.typesOf(c).stream()).distinct().toList(),
        List.of());
  }

  /** Selects events with all of the tags. */
  static Query tags(String... tags) {
    return of(List.of(), List.of(tags));
  }

  /** Selects events with one of the types and all of the tags. One of the two may be empty. */
  static Query of(Collection<String> types, Collection<String> tags) {
    if (types.isEmpty() && tags.isEmpty()) {
      throw new IllegalArgumentException(
          "the query is empty; pass types or tags, or use Query.all() for all events");
    }
    return new ItemQuery(
        List.of(new Item(Names.requireAll(types, "type"), Names.requireAll(tags, "tag"))));
  }

  /** Returns a query for those of this one's events that also have all of the tags. */
  Query tagged(String... tags);

  /** Returns a query for the events of both. */
  Query or(Query other);

  /** Returns the alternatives. An event must match at least one. */
  List<Item> items();

  /** Returns the query as the HTTP API takes it. */
  Json toJson();

  /** One of the types and all of the tags. An empty list does not restrict the events. */
  record Item(List<String> types, List<String> tags) {
    /** Copies the lists. */
    public Item {
      types = List.copyOf(types);
      tags = List.copyOf(tags);
    }
  }
}

package io.github.firndb;

import io.github.firndb.internal.Names;
import org.jspecify.annotations.Nullable;

/** Some streams, and optionally a query for their events. No name may be null or empty. */
public sealed interface Selection permits StreamSelection {
  // In a class, prefix("acme-").query(q) would compile, and drop the prefix.

  /** Selects all streams except the system streams. */
  static Selection all() {
    return new StreamSelection(null, null, null, null);
  }

  /** Selects one stream. */
  static Selection stream(String stream) {
    return new StreamSelection(Names.require(stream, "stream name"), null, null, null);
  }

  /** Returns the only stream, if one was named. */
  @Nullable String stream();

  /** Selects the streams whose names have this text before the first hyphen. */
  static Selection category(String category) {
    return new StreamSelection(null, Names.require(category, "category"), null, null);
  }

  /** Returns the category, if one was named. */
  @Nullable String category();

  /** Selects the streams whose names start with the prefix. */
  static Selection prefix(String prefix) {
    return all().withPrefix(prefix);
  }

  /** Returns the prefix of the streams' names, if there is one. */
  @Nullable String prefix();

  /** Selects the matching events of all streams. */
  static Selection query(Query query) {
    return all().matching(query);
  }

  /** Returns the query, if there is one. */
  @Nullable Query query();

  /** Narrows a selection that has no query yet to the matching events. */
  Selection matching(Query query);

  /** Narrows a selection that has no prefix yet to the streams whose names start with it. */
  Selection withPrefix(String prefix);
}

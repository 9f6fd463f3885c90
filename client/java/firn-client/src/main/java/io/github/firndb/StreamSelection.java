package io.github.firndb;

import static java.util.Objects.requireNonNull;

import io.github.firndb.internal.Names;
import io.github.firndb.json.Json;
import org.jspecify.annotations.Nullable;

/** A selection that can be narrowed, but never widened. */
record StreamSelection(
    @Nullable String stream,
    @Nullable String category,
    @Nullable String prefix,
    @Nullable Query query)
    implements Selection {
  @Override
  public Selection matching(Query query) {
    if (this.query != null) {
      throw new IllegalStateException(
          "the selection already has the query " + this.query + "; use Query.or or Query.tagged");
    }
    return new StreamSelection(stream, category, prefix, requireNonNull(query, "query"));
  }

  @Override
  public Selection withPrefix(String prefix) {
    if (this.prefix != null) {
      throw new IllegalStateException(
          "the selection already has the prefix \"" + this.prefix + "\"; set only one");
    }
    return new StreamSelection(stream, category, Names.require(prefix, "prefix"), query);
  }

  @Override
  public String toString() {
    return Json.object()
        .put("stream", stream)
        .put("category", category)
        .put("prefix", prefix)
        .put("query", query == null ? null : query.toJson())
        .build()
        .toString();
  }
}

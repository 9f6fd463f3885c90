package io.github.firndb.group;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Point;
import io.github.firndb.Query;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a consumer group, for {@link Groups#declare}. Each method returns a copy. A
 * setting that is left out keeps its current value, or its default in a new group.
 */
public final class Group {
  private final String name;
  final Json selection;
  final Json settings;
  final @Nullable Point from;

  private Group(String name, Json selection, Json settings, @Nullable Point from) {
    this.name = name;
    this.selection = selection;
    this.settings = settings;
    this.from = from;
  }

  /** Returns a group that follows all streams from the start. */
  public static Group named(String name) {
    Json empty = Json.object().build();
    return new Group(Names.require(name, "group name"), empty, empty, null);
  }

  /** Returns the group's name. */
  public String name() {
    return name;
  }

  /** Follows only this stream. */
  public Group stream(String stream) {
    return select("stream", Names.require(stream, "stream name"));
  }

  /** Follows only the streams of this category. */
  public Group category(String category) {
    return select("category", Names.require(category, "category"));
  }

  /** Delivers only the matching events. */
  public Group query(Query query) {
    return select("query", query.toJson());
  }

  /** Sets the first event to deliver. This counts only when the group is created. */
  public Group from(Point first) {
    return new Group(name, selection, settings, requireNonNull(first, "first"));
  }

  /** Sets whether a stream's next event waits until the previous one is settled, as by default. */
  public Group ordered(boolean ordered) {
    return set("ordered", ordered);
  }

  /** Sets whether a parked event holds up its stream, as by default. */
  public Group onPark(OnPark onPark) {
    return set("on_park", onPark.name().toLowerCase(Locale.ROOT));
  }

  /** Sets after how many failed attempts an event is parked. The default is 10. */
  public Group maxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException("maxAttempts is " + attempts + "; pass at least 1");
    }
    return set("max_attempts", attempts);
  }

  /** Sets how long a worker that has gone silent keeps an event. The default is 30 seconds. */
  public Group lease(Duration lease) {
    return set("lease", positive(lease, "lease"));
  }

  /** Sets the backoff after the first failed attempt. */
  public Group retryMin(Duration delay) {
    return set("retry_min", positive(delay, "retryMin"));
  }

  /** Sets the longest backoff. */
  public Group retryMax(Duration delay) {
    return set("retry_max", positive(delay, "retryMax"));
  }

  /** Sets whether the group delivers an {@code $erased} event when an erasure changes a stream. */
  public Group erasures(boolean erasures) {
    return set("erasures", erasures);
  }

  /** Sets the types that a parked event does not hold up. An empty collection clears them. */
  public Group bypassTypes(Collection<String> types) {
    return set("bypass_types", Names.requireAll(types, "type").stream().distinct().toList());
  }

  /** Sets the types that a parked event does not hold up. */
  public Group bypassTypes(String... types) {
    return bypassTypes(List.of(types));
  }

  /** Sets the event classes that a parked event does not hold up. */
  public Group bypassTypes(Class<?>... classes) {
    return bypassTypes(
        Stream.of(classes).flatMap(type -> EventClasses.typesOf(type).stream()).toList());
  }

  /** Limits the deliveries to all workers together, as in {@code 5/s}. {@code none} removes it. */
  public Group rate(String rate) {
    return set("rate", requireNonNull(rate, "rate"));
  }

  /** Limits the unsettled deliveries of all workers together. 0 removes the limit. */
  public Group concurrency(int deliveries) {
    if (deliveries < 0) {
      throw new IllegalArgumentException("concurrency is " + deliveries + "; pass at least 0");
    }
    return set("concurrency", deliveries);
  }

  /** Sets whether the group skips events that are deleted, truncated or expired meanwhile. */
  public Group skipHidden(boolean skip) {
    return set("hidden", skip ? "skip" : "deliver");
  }

  /** Sets how long scavenges leave such events for the group. The default is 7 days. */
  public Group hold(Duration hold) {
    return set("hold", positive(hold, "hold"));
  }

  private Group select(String field, Object value) {
    Json next = selection.toBuilder().put(field, value).build();
    boolean twoSources = next.has("stream") && next.has("category");
    if (twoSources || selection.has(field)) {
      throw new IllegalArgumentException(
          "the group "
              + name
              + " already follows "
              + selection
              + "; give at most one stream or category, and one query");
    }
    return new Group(name, next, settings, from);
  }

  private Group set(String field, Object value) {
    return new Group(name, selection, settings.toBuilder().put(field, value).build(), from);
  }

  /** A node would take zero for the default. */
  private static String positive(Duration duration, String what) {
    if (duration.isNegative() || duration.isZero()) {
      throw new IllegalArgumentException(what + " is " + duration + "; pass a positive duration");
    }
    return Params.duration(duration);
  }
}

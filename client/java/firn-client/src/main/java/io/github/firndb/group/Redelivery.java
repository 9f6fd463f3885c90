package io.github.firndb.group;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Selects up to 10,000 events to deliver again. An event must match all criteria, of which there
 * must be at least one. Each method returns a copy.
 */
public final class Redelivery {
  final Json criteria;
  final List<Point> points;

  private Redelivery(Json criteria, List<Point> points) {
    this.criteria = criteria;
    this.points = points;
  }

  /** Returns a selection that has no criteria yet. */
  public static Redelivery select() {
    return new Redelivery(Json.object().build(), List.of());
  }

  /** Requires one of these event ids. */
  public Redelivery ids(UUID... ids) {
    return ids(List.of(ids));
  }

  /** Requires one of these event ids. */
  public Redelivery ids(Collection<UUID> ids) {
    return with("ids", List.copyOf(ids));
  }

  /** Requires one of these streams. */
  public Redelivery streams(String... streams) {
    return streams(List.of(streams));
  }

  /** Requires one of these streams. */
  public Redelivery streams(Collection<String> streams) {
    return with("streams", Names.requireAll(streams, "stream name"));
  }

  /** Requires one of these types. */
  public Redelivery types(String... types) {
    return types(List.of(types));
  }

  /** Requires the type of one of these event classes. */
  public Redelivery types(Class<?>... classes) {
    return types(Stream.of(classes).flatMap(type -> EventClasses.typesOf(type).stream()).toList());
  }

  /** Requires one of these types. */
  public Redelivery types(Collection<String> types) {
    return with("types", Names.requireAll(types, "type"));
  }

  /** Sets the first position or time. */
  public Redelivery from(Point first) {
    return with("from", Params.point(requireNonNull(first, "first")), first);
  }

  /** Sets the last position or time. */
  public Redelivery to(Point last) {
    return with("to", Params.point(requireNonNull(last, "last")), last);
  }

  /** Requires a jq condition on the event's data. */
  public Redelivery where(String condition) {
    return with("where", Names.require(condition.strip(), "condition"));
  }

  /** Leaves out what was appended after a dry run, given its {@link Redelivered#through}. */
  public Redelivery through(Position position) {
    // A node would take 0 for no limit.
    return with("through", Params.positive(position.value(), "position"), position);
  }

  private Redelivery with(String name, Object value, Point... given) {
    if (criteria.has(name)) {
      throw new IllegalArgumentException(
          "the redelivery already has " + name + " " + criteria.get(name) + "; set it once");
    }
    List<Point> all = Stream.concat(points.stream(), Stream.of(given)).toList();
    return new Redelivery(criteria.toBuilder().put(name, value).build(), all);
  }
}

package io.github.firndb.sql;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A SELECT with its arguments. Each option returns a copy; {@link #rows} or {@link #watch} runs it.
 */
public final class Sql {
  /** A node lets a query run for 10 seconds. */
  private static final Duration PATIENCE = Duration.ofSeconds(12);

  private final Session session;
  private final Json request;
  private final Call call;

  private Sql(Session session, Json request, Call call) {
    this.call = call;
    this.session = session;
    this.request = request;
  }

  /** Called by {@code Firn.sql}. */
  public static Sql of(Session session, String text, @Nullable Object... arguments) {
    Objects.requireNonNull(text, "text");
    Objects.requireNonNull(arguments, "the arguments are null; pass (Object) null for one NULL");
    List<Json> values = new ArrayList<>();
    for (Object value : arguments) {
      values.add(argument(value));
    }
    return new Sql(
        session,
        Json.object().put("sql", text).put("args", values.isEmpty() ? null : values).build(),
        Call.post("sql").patience(PATIENCE));
  }

  /**
   * Binds {@code :name} to a value that {@link Json#of} accepts. Pass the name without the colon.
   */
  public Sql bind(String name, @Nullable Object value) {
    Json bound = request.find("args").orElseGet(() -> Json.object().build());
    if (bound.isArray()) {
      throw new IllegalStateException(
          "the query has arguments for ?, so :" + name + " cannot be bound; use one style");
    }
    return with("args", bound.toBuilder().put(name, argument(value)).build());
  }

  /** Queries the tables as they were at a position or a time. */
  public Sql at(Point point) {
    return with("at", Params.point(Objects.requireNonNull(point, "point"))).reliesOn(point);
  }

  /** Lets any node answer, once its views have reached this position. */
  public Sql waitFor(Position position) {
    return with("wait_for", position.value()).reliesOn(position);
  }

  /** Lets a node answer without asking the leader. The result may be stale. */
  public Sql local() {
    return with("local", true);
  }

  /** Answers with a warning although an event is missing from a view. */
  public Sql allowIncomplete() {
    return with("allow_incomplete", true);
  }

  /** Sets the time for {@link #rows}. A long one lets the query run for more than 10 seconds. */
  public Sql timeout(Duration timeout) {
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException(
          "the timeout is " + timeout + "; pass a positive duration");
    }
    Call timed = call.timeout(timeout).patience(Collections.max(List.of(timeout, PATIENCE)));
    return new Sql(session, request, timeout.compareTo(PATIENCE) > 0 ? timed.blocks() : timed);
  }

  /** Throws a {@code ProgramException} instead of returning a result with a warning. */
  public Sql failOnWarning() {
    return with("fail_on_warning", true);
  }

  /** Runs the query. Its warnings also go to the client's warning listener. */
  public Rows rows() {
    Rows rows = new Rows(session.forOperation().call(call.body(request)));
    rows.warnings().forEach(session::warn);
    return rows;
  }

  /**
   * Returns the query's results: the current one, and another after each change.
   *
   * @throws IllegalStateException after {@link #at}, {@link #waitFor} or {@link #local}
   */
  public Watch watch() {
    if (request.has("at") || request.has("wait_for") || request.has("local")) {
      throw new IllegalStateException(
          "a watch follows the present; leave out at, waitFor and local");
    }
    return new Watch(
        session.forOperation().cancellable(),
        Call.post("sql/watch").body(request).patience(PATIENCE));
  }

  private Sql with(String option, @Nullable Object value) {
    return new Sql(session, request.toBuilder().put(option, value).build(), call);
  }

  private Sql reliesOn(Point point) {
    return new Sql(session, request, call.reliesOn(point));
  }

  private static Json argument(@Nullable Object value) {
    return switch (value) {
      // A node takes 100 for an integer, and would divide it so.
      case BigDecimal decimal when decimal.scale() == 0 -> Json.parse(decimal + "e0");
      case Position position -> Json.of(position.value());
      case Revision revision -> Json.of(revision.value());
      case null, default -> Json.of(value);
    };
  }
}

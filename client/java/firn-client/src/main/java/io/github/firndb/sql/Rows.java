package io.github.firndb.sql;

import io.github.firndb.Position;
import io.github.firndb.Warning;
import io.github.firndb.error.ProgramException;
import io.github.firndb.internal.Params;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The result of a query: an unmodifiable list of rows, all as of one position. */
public final class Rows extends AbstractList<Row> {
  private final Json result;
  private final List<String> columns;
  private final List<Row> rows;
  private final @Nullable ProgramException error;

  Rows(ProgramException error) {
    this.error = error;
    this.result = Json.parse("{}");
    this.columns = List.of();
    this.rows = List.of();
  }

  Rows(Json result) {
    this.error = null;
    this.result = result;
    this.columns = result.get("columns").asList().stream().map(Json::asString).toList();
    if (Set.copyOf(columns).size() < columns.size()) {
      throw new IllegalArgumentException(
          "the columns " + columns + " repeat a name; rename one with AS");
    }
    List<Json> types = result.get("types").asList();
    this.rows =
        result.get("rows").asList().stream()
            .map(cells -> new Row(columns, types, cells.asList()))
            .toList();
  }

  @Override
  public Row get(int index) {
    requireRows();
    return rows.get(index);
  }

  @Override
  public int size() {
    requireRows();
    return rows.size();
  }

  /**
   * Returns the only row.
   *
   * @throws IllegalStateException if there are none or several
   */
  public Row single() {
    if (size() != 1) {
      throw new IllegalStateException(
          "the query returned " + size() + " rows instead of one; check size() first");
    }
    return get(0);
  }

  /** Returns why a watch has no result until a view is repaired. Reading the rows throws it. */
  public Optional<ProgramException> error() {
    return Optional.ofNullable(error);
  }

  /** Returns the names of the columns, in order. */
  public List<String> columns() {
    return columns;
  }

  /** Returns the position at which all tables were read. */
  public Position position() {
    requireRows();
    return Params.parsePosition(result, "position", "checkpoint_time");
  }

  /** Returns the reasons why this result may be incomplete, or not what was meant. */
  public List<Warning> warnings() {
    return result.find("warnings").map(Json::asList).orElse(List.of()).stream()
        .map(
            warning ->
                new Warning(warning.get("kind").asString(), warning.get("message").asString()))
        .toList();
  }

  /** Returns how many rows the queried views lack because an event failed. */
  public long failed() {
    return sumOfViews("failed");
  }

  /** Returns how many rows of the queried views lack the beginning of a stream. */
  public long partial() {
    return sumOfViews("partial");
  }

  /** Returns how many events the queried views lack because they have no key. */
  public long keyless() {
    return sumOfViews("keyless");
  }

  /** Returns how long the node took. The results of a watch do not say. */
  public Optional<Duration> elapsed() {
    return result
        .find("elapsed_ms")
        .map(millis -> Duration.ofNanos(millis.asDecimal().movePointRight(6).longValue()));
  }

  boolean repeats(Rows earlier) {
    return columns.equals(earlier.columns)
        && rows.equals(earlier.rows)
        && warnings().equals(earlier.warnings());
  }

  private void requireRows() {
    if (error != null) {
      throw error;
    }
  }

  private long sumOfViews(String count) {
    requireRows();
    return result.get("views").asMap().values().stream()
        .mapToLong(view -> view.find(count).map(Json::asLong).orElse(0L))
        .sum();
  }
}

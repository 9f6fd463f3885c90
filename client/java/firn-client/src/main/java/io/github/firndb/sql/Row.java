package io.github.firndb.sql;

import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A row of a query's result. A getter throws {@link IllegalArgumentException} if the column is
 * unknown, NULL or of another type. For a column that may be NULL, use {@link #isNull} or {@link
 * #find}.
 */
public final class Row {
  private static final Json BLOB = Json.of("blob");
  private static final Json REAL = Json.of("real");

  private final List<String> columns;
  private final List<Json> types;
  private final List<Json> cells;

  Row(List<String> columns, List<Json> types, List<Json> cells) {
    this.columns = columns;
    this.types = types;
    this.cells = cells;
  }

  /** Returns whether the column is NULL. */
  public boolean isNull(String column) {
    return getJson(column).isNull();
  }

  /** Returns the column's value, unless it is NULL. */
  public Optional<Json> find(String column) {
    return Optional.of(getJson(column)).filter(cell -> !cell.isNull());
  }

  /** Returns a column of any type. NULL is {@link Json#NULL}. */
  public Json getJson(String column) {
    return cells.get(index(column));
  }

  /** Returns a text. */
  public String getString(String column) {
    if (hasType(column, BLOB)) {
      throw new IllegalArgumentException("the column " + column + " is a blob; use getBytes");
    }
    return read(column, Json::asString);
  }

  /** Returns a whole number that fits in an int. */
  public int getInt(String column) {
    return read(column, Json::asInt);
  }

  /** Returns a whole number that fits in a long. */
  public long getLong(String column) {
    return read(column, Json::asLong);
  }

  /** Returns a number with all its digits. */
  public BigDecimal getBigDecimal(String column) {
    return read(column, Json::asDecimal);
  }

  /** Returns a boolean, or the 1 or 0 that a comparison gives in SQL. */
  public boolean getBoolean(String column) {
    return switch (getJson(column).toString()) {
      case "1" -> true;
      case "0" -> false;
      default -> read(column, Json::asBoolean);
    };
  }

  /** Returns a time. */
  public Instant getInstant(String column) {
    return read(column, Json::asInstant);
  }

  /** Returns a text as a UUID. */
  public UUID getUuid(String column) {
    return read(column, Json::asUuid);
  }

  /** Returns a number, unless a double would round more than the many places of a quotient. */
  public double getDouble(String column) {
    if (hasType(column, REAL) && getJson(column).isString()) {
      return Double.parseDouble(getString(column));
    }
    BigDecimal exact = getBigDecimal(column);
    double nearest = exact.doubleValue();
    boolean mayRound = hasType(column, REAL) || (exact.scale() > 12 && Math.abs(nearest) < 1e13);
    if (!mayRound && BigDecimal.valueOf(nearest).compareTo(exact) != 0) {
      throw new IllegalArgumentException(
          "a double would round the column " + column + "; use getBigDecimal, or CAST it to real");
    }
    return nearest;
  }

  /** Returns a blob. */
  public byte[] getBytes(String column) {
    String base64 = read(column, Json::asString);
    if (!hasType(column, BLOB)) {
      throw new IllegalArgumentException("the column " + column + " is not a blob; use getString");
    }
    return Base64.getDecoder().decode(base64);
  }

  /** Returns an object with a field for each column. */
  public Json toJson() {
    Json.Builder object = Json.object();
    for (int i = 0; i < columns.size(); i++) {
      object.put(columns.get(i), cells.get(i));
    }
    return object.build();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Row row && columns.equals(row.columns) && cells.equals(row.cells);
  }

  @Override
  public int hashCode() {
    return cells.hashCode();
  }

  @Override
  public String toString() {
    return toJson().toString();
  }

  private boolean hasType(String column, Json type) {
    return types.get(index(column)).equals(type);
  }

  private int index(String column) {
    int index = columns.indexOf(column);
    if (index < 0) {
      throw new IllegalArgumentException(
          "there is no column " + column + "; use one of " + columns);
    }
    return index;
  }

  private <T> T read(String column, Function<Json, T> reader) {
    Json cell = getJson(column);
    if (cell.isNull()) {
      throw new IllegalArgumentException(
          "the column " + column + " is NULL; check isNull first, or use coalesce in the query");
    }
    try {
      return reader.apply(cell);
    } catch (JsonException e) {
      throw new IllegalArgumentException("the column " + column + ": " + e.getMessage(), e);
    }
  }
}

package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An immutable JSON value. Numbers keep every digit, and objects keep the order of their fields.
 *
 * <p>The accessors never round or guess. They throw {@link JsonException} if the value is missing
 * or of another kind. {@link #equals} ignores the order of fields, and compares numbers by their
 * text, so {@code 1.0} differs from {@code 1.00}.
 */
public final class Json {
  /** JSON's {@code null}. */
  public static final Json NULL = new Json(null);

  /** Limits nesting, so that no recursion over a value overflows the stack. */
  static final int DEPTH_MAX = 500;

  // Any number of so many digits fits.
  private static final int INT_DIGITS = 9;
  private static final int LONG_DIGITS = 18;

  record NumberText(String text) {}

  /** A String, Boolean, NumberText, unmodifiable List of Json, Map of Json, or null. */
  private final @Nullable Object value;

  private Json(@Nullable Object value) {
    this.value = value;
  }

  static Json ofString(String text) {
    return new Json(text);
  }

  static Json ofBoolean(boolean value) {
    return new Json(value);
  }

  static Json ofNumber(String text) {
    return new Json(new NumberText(text));
  }

  static Json wrap(List<Json> items) {
    return new Json(Collections.unmodifiableList(items));
  }

  static Json wrap(Map<String, Json> fields) {
    return new Json(fields);
  }

  /**
   * Parses one value. Of two fields with the same name, the last counts.
   *
   * @throws JsonException if the text is not JSON, or is nested deeper than 500 levels
   */
  public static Json parse(String text) {
    return Parser.parse(text);
  }

  /** Like {@link #parse(String)}, for UTF-8. */
  public static Json parse(byte[] utf8) {
    return Parser.parse(utf8);
  }

  /**
   * Converts null, a string, number, boolean, enum, UUID, date, time with a zone, {@code Json}, or
   * a collection, array or map of these.
   *
   * <p>Sets are sorted, and so are maps other than a {@link LinkedHashMap}, so that a retry from
   * another process sends the same bytes. Times are written in UTC.
   *
   * @throws JsonException for any other value
   */
  public static Json of(@Nullable Object value) {
    return Converter.convert(value, 0);
  }

  /** Starts an object. */
  public static Builder object() {
    return new Builder(new LinkedHashMap<>());
  }

  /** Starts an object with the fields of this one. */
  public Builder toBuilder() {
    return new Builder(new LinkedHashMap<>(fields()));
  }

  /** Returns whether this is an object with the field, even if its value is null. */
  public boolean has(String name) {
    return value instanceof Map<?, ?> fields && fields.containsKey(name);
  }

  /** Returns a field that this object must have. */
  public Json get(String name) {
    Json field = fields().get(name);
    if (field == null) {
      throw new JsonException(
          "the field \"" + name + "\" is missing; use find() if it is optional");
    }
    return field;
  }

  /** Returns an item that this array must have, counted from 0. */
  public Json get(int index) {
    List<Json> items = asList();
    if (index < 0 || index >= items.size()) {
      throw new JsonException("an array of " + items.size() + " items has no index " + index);
    }
    return items.get(index);
  }

  /** Returns a field of this object, unless it is missing or null. */
  public Optional<Json> find(String name) {
    Json field = fields().get(name);
    return field == null || field.isNull() ? Optional.empty() : Optional.of(field);
  }

  /** Returns whether this is JSON's {@code null}. */
  public boolean isNull() {
    return value == null;
  }

  /** Returns whether this is an object. */
  public boolean isObject() {
    return value instanceof Map;
  }

  /** Returns whether this is an array. */
  public boolean isArray() {
    return value instanceof List;
  }

  /** Returns whether this is a string. */
  public boolean isString() {
    return value instanceof String;
  }

  /** Returns whether this is a number. */
  public boolean isNumber() {
    return value instanceof NumberText;
  }

  /** Returns whether this is true or false. */
  public boolean isBoolean() {
    return value instanceof Boolean;
  }

  /** Returns this string, without quotes. */
  public String asString() {
    if (value instanceof String text) {
      return text;
    }
    throw expected("a string");
  }

  /** Returns this boolean. */
  public boolean asBoolean() {
    if (value instanceof Boolean flag) {
      return flag;
    }
    throw expected("a boolean");
  }

  /** Returns this number, with its scale. */
  public BigDecimal asDecimal() {
    try {
      return new BigDecimal(numberText());
    } catch (NumberFormatException e) {
      throw new JsonException("the number's exponent is too large for a BigDecimal", e);
    }
  }

  /** Returns this number, which must be whole and fit in a long. */
  public long asLong() {
    if (isDigits(LONG_DIGITS)) {
      return Long.parseLong(numberText());
    }
    try {
      return asDecimal().longValueExact();
    } catch (ArithmeticException e) {
      throw new JsonException("the number has a fraction or does not fit in a long", e);
    }
  }

  /** Returns this number, which must be whole and fit in an int. */
  public int asInt() {
    if (isDigits(INT_DIGITS)) {
      return Integer.parseInt(numberText());
    }
    try {
      return asDecimal().intValueExact();
    } catch (ArithmeticException e) {
      throw new JsonException("the number has a fraction or does not fit in an int", e);
    }
  }

  /** Returns the time in this string, which must follow RFC 3339. */
  public Instant asInstant() {
    try {
      return Times.parse(asString());
    } catch (DateTimeException e) {
      throw new JsonException("expected a time with a zone, found another string", e);
    }
  }

  /** Returns the UUID in this string. */
  public UUID asUuid() {
    String text = asString();
    String problem = "expected a UUID, found another string";
    // UUID.fromString would pad and cut the groups.
    boolean hasGroups = text.length() == 36;
    for (int dash = 8; dash <= 23 && hasGroups; dash += 5) {
      hasGroups = text.charAt(dash) == '-';
    }
    if (!hasGroups) {
      throw new JsonException(problem);
    }
    try {
      return new UUID(
          hex(text, 0, 8) << 32 | hex(text, 9, 13) << 16 | hex(text, 14, 18),
          hex(text, 19, 23) << 48 | hex(text, 24, 36));
    } catch (IllegalArgumentException e) {
      throw new JsonException(problem, e);
    }
  }

  /** Returns the items of this array, unmodifiable. */
  @SuppressWarnings("unchecked") // only wrap() stores a list
  public List<Json> asList() {
    if (value instanceof List<?> items) {
      return (List<Json>) items;
    }
    throw expected("an array");
  }

  /** Returns the fields of this object in their order, unmodifiable. */
  public Map<String, Json> asMap() {
    return Collections.unmodifiableMap(fields());
  }

  /** Returns compact JSON in UTF-8. */
  public byte[] toBytes() {
    return Printer.print(this);
  }

  /** Returns compact JSON. */
  @Override
  public String toString() {
    return value instanceof NumberText number ? number.text() : new String(toBytes(), UTF_8);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Json json && Objects.equals(value, json.value);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(value);
  }

  @SuppressWarnings("unchecked") // only wrap() stores a map
  Map<String, Json> fields() {
    if (value instanceof Map<?, ?> fields) {
      return (Map<String, Json>) fields;
    }
    throw expected("an object");
  }

  String numberText() {
    if (value instanceof NumberText number) {
      return number.text();
    }
    throw expected("a number");
  }

  private static long hex(String text, int start, int end) {
    return HexFormat.fromHexDigitsToLong(text, start, end);
  }

  private boolean isDigits(int countMax) {
    String text = numberText();
    for (int i = 0; i < text.length(); i++) {
      if (i == countMax || text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Leaves out the value, which may be personal data. */
  private JsonException expected(String wanted) {
    return new JsonException("expected " + wanted + ", found " + kind());
  }

  private String kind() {
    if (isObject()) {
      return "an object";
    } else if (isArray()) {
      return "an array";
    } else if (isString()) {
      return "a string";
    } else if (isNumber()) {
      return "a number";
    }
    return isBoolean() ? "a boolean" : "null";
  }

  /** Collects the fields of an object, in order. */
  public static final class Builder {
    private final Map<String, Json> fields;

    private Builder(Map<String, Json> fields) {
      this.fields = fields;
    }

    /**
     * Sets a field to {@link Json#of} the value. Java's null leaves the field out, even if it was
     * set before; {@link Json#NULL} writes a null.
     */
    public Builder put(String name, @Nullable Object value) {
      Objects.requireNonNull(name, "name");
      if (value == null) {
        fields.remove(name);
      } else {
        fields.put(name, of(value));
      }
      return this;
    }

    /** Returns the object. */
    public Json build() {
      return wrap(new LinkedHashMap<>(fields));
    }
  }
}

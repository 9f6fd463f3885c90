package io.github.firndb.codec;

import io.github.firndb.json.Json;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads plain values for both versions of Jackson. Its own readers cannot accept 2.0 as an int but
 * refuse 1.5, and they take a number for a time and 200 for a byte.
 */
final class Scalars {
  /** Keeps an exponent such as 1e999999999 from being expanded. */
  private static final int DIGITS_MAX = 4300;

  private static final String ZONED = "a time with a zone";
  private static final Map<Class<?>, Function<Json, ?>> READERS = new HashMap<>();

  static {
    READERS.put(String.class, Json::asString);
    READERS.put(UUID.class, Json::asUuid);
    READERS.put(Instant.class, Json::asInstant);
    primitive(boolean.class, Boolean.class, Json::asBoolean);
    primitive(int.class, Integer.class, Json::asInt);
    primitive(long.class, Long.class, Json::asLong);
    primitive(char.class, Character.class, Scalars::character);
    primitive(
        byte.class, Byte.class, expecting("a byte", json -> json.asDecimal().byteValueExact()));
    primitive(
        short.class, Short.class, expecting("a short", json -> json.asDecimal().shortValueExact()));
    primitive(float.class, Float.class, json -> floating(json, Float::valueOf));
    primitive(double.class, Double.class, json -> floating(json, Double::valueOf));
    READERS.put(
        BigDecimal.class,
        expecting(
            "a number",
            json -> json.isString() ? new BigDecimal(json.asString()) : json.asDecimal()));
    READERS.put(BigInteger.class, expecting("an integer", Scalars::integer));
    text(OffsetDateTime.class, ZONED, OffsetDateTime::parse);
    text(ZonedDateTime.class, ZONED, ZonedDateTime::parse);
    text(LocalDate.class, "a date", LocalDate::parse);
    text(LocalTime.class, "a time of day", LocalTime::parse);
    text(LocalDateTime.class, "a time without a zone", LocalDateTime::parse);
    text(Duration.class, "a duration such as PT5M", Duration::parse);
  }

  private Scalars() {}

  static @Nullable Function<Json, ?> reader(Class<?> type) {
    return READERS.get(type);
  }

  /** Converts a number that Jackson has either parsed, or kept as text. */
  static Json number(Object number) {
    return number instanceof String text ? Json.parse(text) : Json.of(number);
  }

  /** Refuses a key such as "01", which could overwrite the entry of "1". */
  static Object key(String name, Object key) {
    if (key instanceof Number && !key.toString().equals(name)) {
      throw new CodecException("", "a key is not a number in its plain form");
    }
    return key;
  }

  private static void primitive(Class<?> type, Class<?> boxed, Function<Json, ?> reader) {
    READERS.put(type, reader);
    READERS.put(boxed, reader);
    if (type != byte.class && type != char.class) { // their arrays are strings
      READERS.put(type.arrayType(), json -> array(type, json.asList(), reader));
    }
  }

  private static Object array(Class<?> type, List<Json> items, Function<Json, ?> reader) {
    Object array = Array.newInstance(type, items.size());
    for (int i = 0; i < items.size(); i++) {
      Array.set(array, i, reader.apply(items.get(i)));
    }
    return array;
  }

  private static void text(Class<?> type, String expected, Function<String, ?> parser) {
    READERS.put(type, expecting(expected, json -> parser.apply(json.asString())));
  }

  private static Function<Json, ?> expecting(String expected, Function<Json, ?> reader) {
    return json -> {
      try {
        return reader.apply(json);
      } catch (ArithmeticException | NumberFormatException | DateTimeException e) {
        throw new CodecException("", "the value is not " + expected, e);
      }
    };
  }

  private static char character(Json json) {
    if (json.asString().length() != 1) {
      throw new CodecException("", "the value is not one character");
    }
    return json.asString().charAt(0);
  }

  private static BigInteger integer(Json json) {
    BigDecimal number = json.asDecimal();
    if (number.scale() < -DIGITS_MAX || number.scale() > DIGITS_MAX) {
      throw new CodecException("", "the number has more than " + DIGITS_MAX + " digits");
    }
    return number.toBigIntegerExact();
  }

  /** A fraction is read as the nearest value, but a whole number may be an id or a count. */
  private static Number floating(Json json, Function<String, Number> parser) {
    // For any other kind of value, asDecimal throws.
    String text = json.isNumber() ? json.toString() : json.asDecimal().toString();
    Number nearest = parser.apply(text);
    double value = nearest.doubleValue();
    boolean isWhole = value == Math.rint(value);
    if (!Double.isFinite(value) || (isWhole && roundsWholeNumber(json.asDecimal(), nearest))) {
      throw new CodecException(
          "", "floating point would round this number; make the field a long or a BigDecimal");
    }
    return nearest;
  }

  private static boolean roundsWholeNumber(BigDecimal exact, Number nearest) {
    return exact.stripTrailingZeros().scale() <= 0
        && exact.compareTo(new BigDecimal(nearest.doubleValue())) != 0
        && exact.compareTo(Json.of(nearest).asDecimal()) != 0;
  }
}

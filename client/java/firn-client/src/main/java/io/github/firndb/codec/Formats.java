package io.github.firndb.codec;

import static java.time.temporal.ChronoField.DAY_OF_MONTH;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.github.firndb.json.Json;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Set;

/** Refuses the values of a field with a {@link JsonFormat} that Jackson would silently change. */
final class Formats {
  /** From a string, Jackson reads the other kinds of number exactly, or fails. */
  private static final Set<Class<?>> LOSSY =
      Set.of(byte.class, Byte.class, float.class, Float.class, double.class, Double.class);

  private Formats() {}

  static void check(Json value, Class<?> type, JsonFormat.Value format) {
    if (type == String.class || type == char.class || type == Character.class) {
      checkPlain(type, value);
    } else if (type.isArray() && value.isArray()) {
      Class<?> itemType = type.getComponentType();
      value.asList().forEach(item -> check(item, itemType, format));
    } else if (value.isNull() || isEmptyText(value)) {
      throw new CodecException("", "the value is null or empty");
    } else if (type == boolean.class || type == Boolean.class) {
      if (value.isNumber() && !value.toString().matches("[01]")) {
        throw new CodecException("", "the value is neither 0 nor 1");
      }
    } else if (value.isNumber() && isNumber(type)) {
      checkPlain(type, value);
    } else if (value.isString() && LOSSY.contains(type)) {
      checkPlain(type, Json.parse(value.asString()));
    } else if (Temporal.class.isAssignableFrom(type) && format.hasPattern()) {
      checkDay(value.asString(), format);
    } else if (Temporal.class.isAssignableFrom(type)
        && format.getShape() == JsonFormat.Shape.STRING) {
      checkPlain(type, value);
    }
  }

  private static boolean isNumber(Class<?> type) {
    return type.isPrimitive() || Number.class.isAssignableFrom(type);
  }

  private static boolean isEmptyText(Json value) {
    return value.isString() && value.asString().trim().matches("|null");
  }

  private static void checkPlain(Class<?> type, Json value) {
    var _ = requireNonNull(Scalars.reader(type)).apply(value);
  }

  /** Jackson reads 31 February as the last day of that month. */
  private static void checkDay(String text, JsonFormat.Value format) {
    DateTimeFormatter formatter =
        new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern(format.getPattern())
            .toFormatter(format.hasLocale() ? format.getLocale() : Locale.getDefault());
    TemporalAccessor written = formatter.parseUnresolved(text.trim(), new ParsePosition(0));
    if (written == null || !written.isSupported(DAY_OF_MONTH)) {
      return;
    }
    try {
      if (formatter.parse(text.trim()).getLong(DAY_OF_MONTH) != written.getLong(DAY_OF_MONTH)) {
        throw new CodecException("", "the value would be read as another day");
      }
    } catch (DateTimeException e) {
      throw new CodecException("", "the value does not fit " + format.getPattern(), e);
    }
  }
}

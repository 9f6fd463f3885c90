package io.github.firndb.json;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts Java's values to JSON, with the same result in every process. */
final class Converter {
  private static final DateTimeFormatter MICROSECONDS =
      new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

  /** Orders by code point, as Python and Go do. */
  private static final Comparator<Json> BY_TEXT =
      Comparator.comparing(Json::toBytes, Arrays::compareUnsigned);

  private Converter() {}

  static Json convert(@Nullable Object value, int depth) {
    if (value == null) {
      return Json.NULL;
    } else if (value instanceof Json json) {
      return json;
    } else if (value instanceof String text) {
      return Json.ofString(text);
    } else if (value instanceof Boolean flag) {
      return Json.ofBoolean(flag);
    } else if (value instanceof Number number) {
      return Json.ofNumber(Numbers.format(number));
    } else if (value instanceof Map<?, ?> map) {
      return object(map, depth + 1);
    } else if (value instanceof Collection<?> items) {
      return array(items, depth + 1);
    } else if (value instanceof Object[] items) {
      return array(Arrays.asList(items), depth + 1);
    }
    return Json.ofString(text(value));
  }

  static void checkDepth(int depth) {
    if (depth > Json.DEPTH_MAX) {
      throw JsonException.tooDeep();
    }
  }

  private static String text(Object value) {
    if (value instanceof UUID || value instanceof LocalDate || value instanceof CharSequence) {
      return value.toString();
    } else if (value instanceof Enum<?> constant) {
      return constant.name();
    } else if (value instanceof Instant time) {
      return time.get(ChronoField.NANO_OF_SECOND) % 1000 == 0
          ? MICROSECONDS.format(time)
          : time.toString();
    } else if (value instanceof OffsetDateTime time) {
      return text(time.toInstant());
    } else if (value instanceof ZonedDateTime time) {
      return text(time.toInstant());
    }
    throw new JsonException(
        "a "
            + value.getClass().getTypeName()
            + " has no JSON form; pass a string, number, boolean, Instant, UUID, list or map");
  }

  private static Json object(Map<?, ?> map, int depth) {
    checkDepth(depth);
    Map<String, Json> fields =
        map instanceof LinkedHashMap ? new LinkedHashMap<>() : new TreeMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      if (!(entry.getKey() instanceof String name)) {
        throw new JsonException(
            "the key " + entry.getKey() + " would be read back as a string; convert it to one");
      }
      fields.put(name, convert(entry.getValue(), depth));
    }
    var ordered = new Fields();
    fields.forEach(ordered::set);
    return Json.wrap(ordered);
  }

  private static Json array(Collection<?> collection, int depth) {
    checkDepth(depth);
    List<Json> items = new ArrayList<>(collection.size());
    for (Object item : collection) {
      items.add(convert(item, depth));
    }
    if (collection instanceof Set) {
      items.sort(BY_TEXT);
    }
    return Json.wrap(items);
  }
}

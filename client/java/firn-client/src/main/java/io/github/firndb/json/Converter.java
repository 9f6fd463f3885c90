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
    return switch (value) {
      case null -> Json.NULL;
      case Json json -> json;
      case String text -> Json.ofString(text);
      case Boolean flag -> Json.ofBoolean(flag);
      case Number number -> Json.ofNumber(Numbers.format(number));
      case Map<?, ?> map -> object(map, depth + 1);
      case Collection<?> items -> array(items, depth + 1);
      case Object[] items -> array(Arrays.asList(items), depth + 1);
      default -> Json.ofString(text(value));
    };
  }

  static void checkDepth(int depth) {
    if (depth > Json.DEPTH_MAX) {
      throw JsonException.tooDeep();
    }
  }

  private static String text(Object value) {
    return switch (value) {
      case UUID _, LocalDate _, CharSequence _ -> value.toString();
      case Enum<?> constant -> constant.name();
      case Instant time ->
          time.get(ChronoField.NANO_OF_SECOND) % 1000 == 0
              ? MICROSECONDS.format(time)
              : time.toString();
      case OffsetDateTime time -> text(time.toInstant());
      case ZonedDateTime time -> text(time.toInstant());
      default ->
          throw new JsonException(
              "a %s has no JSON form; pass a string, number, boolean, Instant, UUID, list or map"
                  .formatted(value.getClass().getTypeName()));
    };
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
    return Json.wrap(new LinkedHashMap<>(fields));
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

package io.github.firndb.decide;

import static java.util.Objects.requireNonNullElse;

import io.github.firndb.codec.Codec;
import io.github.firndb.codec.EventType;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Values;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Turns a command's input into JSON. If that lacked a part of it, two different requests could pass
 * for the same.
 */
final class Inputs {
  private Inputs() {}

  static Json encode(@Nullable Object value, Codec codec) {
    return encode(value, codec, Inputs::named);
  }

  private static Json encode(
      @Nullable Object value, Codec codec, BiFunction<Class<?>, Json, Json> naming) {
    if (value == null) {
      return Json.NULL;
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, Json> fields = new HashMap<>();
      map.forEach((key, item) -> fields.put(key, encode(item, codec, naming)));
      return Json.of(fields);
    } else if (value instanceof Collection<?> collection) {
      List<Json> items = new ArrayList<>();
      collection.forEach(item -> items.add(encode(item, codec, naming)));
      if (collection instanceof Set) {
        items.sort(Comparator.comparing(Json::toBytes, Arrays::compareUnsigned));
      }
      return Json.of(items);
    } else if (value instanceof Object[] items) {
      return encode(Arrays.asList(items), codec, naming);
    } else if (value instanceof Optional<?> optional) {
      return encode(optional.orElse(null), codec, naming);
    } else if (value instanceof Enum<?> constant) {
      return naming.apply(constant.getDeclaringClass(), Json.of(constant));
    } else if (!Values.isStandard(value.getClass())) {
      return naming.apply(value.getClass(), encodeWhole(value, codec));
    }
    try {
      return Json.of(value);
    } catch (JsonException needsCodec) {
      return encodeWhole(value, codec);
    }
  }

  /** Leaves out the names of classes. */
  static Json encodeUnnamed(Object value, Codec codec) {
    return encode(value, codec, (type, json) -> json);
  }

  /** Classes within the value need no names: it is read back only if its JSON determines them. */
  private static Json encodeWhole(Object value, Codec codec) {
    byte[] json = EventClasses.encode(value, codec);
    if (!Values.areSame(value, codec.decode(json, value.getClass()))) {
      throw new IllegalArgumentException(
          "the JSON of "
              + value.getClass().getName()
              + " lacks a part of it; pass a map, or a record whose fields are all stored");
    }
    Map<Json, Queue<Json>> times = new HashMap<>();
    for (Object leaf : Values.leaves(value).toList()) {
      if (leaf instanceof OffsetDateTime || leaf instanceof ZonedDateTime) {
        times
            .computeIfAbsent(Json.parse(codec.encode(leaf)), text -> new ArrayDeque<>())
            .add(Json.of(leaf));
      }
    }
    return inUtc(Json.parse(json), times);
  }

  /** Replaces the text of each time only once, so that a string with the same text still counts. */
  private static Json inUtc(Json json, Map<Json, Queue<Json>> times) {
    if (json.isObject()) {
      Json.Builder fields = json.toBuilder();
      new TreeMap<>(json.asMap()).forEach((name, field) -> fields.put(name, inUtc(field, times)));
      return fields.build();
    } else if (json.isArray()) {
      return Json.of(json.asList().stream().map(item -> inUtc(item, times)).toList());
    }
    Queue<Json> utc = json.isString() ? times.get(json) : null;
    return utc == null || utc.isEmpty() ? json : utc.remove();
  }

  private static Json named(Class<?> type, Json value) {
    EventType declared = type.getAnnotation(EventType.class);
    String name =
        declared == null || declared.value().isEmpty()
            ? requireNonNullElse(type.getCanonicalName(), type.getName())
            : declared.value();
    return Json.of(Map.of(name, value));
  }
}

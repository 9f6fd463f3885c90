package io.github.firndb.decide;

import io.github.firndb.codec.Codec;
import io.github.firndb.codec.EventType;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Values;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns a command's input into JSON. If that lacked a part of it, two different requests could pass
 * for the same.
 */
final class Inputs {
  private static final System.Logger logger = System.getLogger("io.github.firndb");
  private static final Map<String, Set<String>> classesByName = new ConcurrentHashMap<>();

  private Inputs() {}

  static Json encode(@Nullable Object value, Codec codec) {
    if (value == null) {
      return Json.NULL;
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, Json> fields = new HashMap<>();
      map.forEach((key, item) -> fields.put(key, encode(item, codec)));
      return Json.of(fields);
    } else if (value instanceof Collection<?> collection) {
      List<Json> items = new ArrayList<>();
      collection.forEach(item -> items.add(encode(item, codec)));
      if (collection instanceof Set) {
        items.sort(Comparator.comparing(Json::toBytes, Arrays::compareUnsigned));
      }
      return Json.of(items);
    } else if (value instanceof Object[] items) {
      return encode(Arrays.asList(items), codec);
    } else if (value instanceof Optional<?> optional) {
      return encode(optional.orElse(null), codec);
    } else if (value instanceof Enum<?> constant) {
      return named(constant.getDeclaringClass(), Json.of(constant));
    } else if (!Values.isStandard(value.getClass())) {
      return named(value.getClass(), encodeWhole(value, codec));
    }
    try {
      return Json.of(value);
    } catch (JsonException needsCodec) {
      return encodeWhole(value, codec);
    }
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
    return Json.parse(json);
  }

  private static Json named(Class<?> type, Json value) {
    EventType declared = type.getAnnotation(EventType.class);
    String name =
        declared == null || declared.value().isEmpty() ? type.getSimpleName() : declared.value();
    Set<String> classes = classesByName.computeIfAbsent(name, key -> ConcurrentHashMap.newKeySet());
    if (classes.add(type.getName()) && classes.size() > 1) {
      logger.log(
          Level.WARNING,
          "the inputs {0} share the name {1}, so one can pass for a retry of another; give each its"
              + " own with @EventType",
          classes,
          name);
    }
    return Json.of(Map.of(name, value));
  }
}

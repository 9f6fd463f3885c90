package io.github.firndb.decide;

import io.github.firndb.codec.Codec;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns a command's input into JSON. If that lacked a part of it, two different requests could pass
 * for the same.
 */
final class Inputs {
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
    }
    try {
      return Json.of(value);
    } catch (JsonException needsCodec) {
      Json encoded = Json.parse(EventClasses.encode(value, codec));
      requireEquality(value);
      return encoded;
    }
  }

  /** Reading an object back reveals a field that the codec skips only if equals compares it. */
  private static void requireEquality(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      map.values().forEach(Inputs::requireEquality);
    } else if (value instanceof Collection<?> items) {
      items.forEach(Inputs::requireEquality);
    } else if (value instanceof Object[] items) {
      requireEquality(Arrays.asList(items));
    } else if (value instanceof Optional<?> optional) {
      optional.ifPresent(Inputs::requireEquality);
    } else if (value != null && !value.getClass().isArray()) {
      requireEqualityOfFields(value);
    }
  }

  private static void requireEqualityOfFields(Object value) {
    Class<?> type = value.getClass();
    try {
      if (type.isRecord()) {
        for (RecordComponent component : type.getRecordComponents()) {
          Method accessor = component.getAccessor();
          if (accessor.trySetAccessible()) {
            requireEquality(accessor.invoke(value));
          }
        }
      } else if (type.getMethod("equals", Object.class).getDeclaringClass() == Object.class) {
        throw new IllegalArgumentException(
            type.getName()
                + " has no equals method, so its JSON may lack a field; pass a record or a map");
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("an accessor of " + type.getName() + " failed", e);
    }
  }
}

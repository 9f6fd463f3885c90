package io.github.firndb.internal;

import io.github.firndb.json.Json;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares objects field by field, because an application's equals may overlook something. */
public final class Values {
  private static final int DEPTH_MAX = 1000;

  private Values() {}

  /** Reports whether at most the scale of numbers and the order of sets and maps differ. */
  public static boolean areSame(Object first, Object second) {
    return Objects.equals(contents(first, 0), contents(second, 0));
  }

  /** Reports whether a class is Json or belongs to the JDK. */
  public static boolean isStandard(Class<?> type) {
    return type == Json.class || type.getPackageName().startsWith("java.");
  }

  /** Returns the plain values within an object that has no cycles, without the keys of maps. */
  public static Stream<Object> leaves(@Nullable Object value) {
    if (value == null || value instanceof Enum) {
      return Stream.ofNullable(value);
    }
    Collection<?> parts = value instanceof Map<?, ?> map ? map.values() : parts(value);
    return parts == null ? Stream.of(value) : parts.stream().flatMap(Values::leaves);
  }

  private static @Nullable Object contents(@Nullable Object value, int depth) {
    if (depth > DEPTH_MAX) {
      throw new IllegalArgumentException("an object refers to itself; use a record without cycles");
    }
    if (value == null || value instanceof Enum) {
      return value;
    } else if (value instanceof Map<?, ?> map) {
      Map<@Nullable Object, @Nullable Object> entries = new HashMap<>();
      map.forEach((key, item) -> entries.put(contents(key, depth + 1), contents(item, depth + 1)));
      return entries;
    } else if (value instanceof Number && isStandard(value.getClass())) {
      return value instanceof Double || value instanceof Float
          ? value
          : new BigDecimal(value.toString()).stripTrailingZeros();
    }
    Collection<?> parts = parts(value);
    if (parts == null) {
      return value;
    }
    Collection<@Nullable Object> items = value instanceof Set ? new HashSet<>() : new ArrayList<>();
    for (Object part : parts) {
      items.add(contents(part, depth + 1));
    }
    return items;
  }

  /** Returns null for a value whose equals can be trusted. */
  private static @Nullable Collection<?> parts(Object value) {
    if (value instanceof Collection<?> items) {
      return items;
    } else if (value instanceof Optional<?> optional) {
      return optional.stream().toList();
    } else if (value.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList();
    }
    return isStandard(value.getClass()) ? null : classAndFields(value);
  }

  private static List<@Nullable Object> classAndFields(Object value) {
    List<@Nullable Object> parts = new ArrayList<>();
    parts.add(value.getClass());
    for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        boolean isCache =
            field.getType().getName().equals("kotlin.Lazy")
                && field.getName().contains("$delegate");
        if (!Modifier.isStatic(field.getModifiers()) && !isCache) {
          parts.add(read(field, value));
        }
      }
    }
    return parts;
  }

  private static @Nullable Object read(Field field, Object owner) {
    try {
      field.trySetAccessible();
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException(field + " cannot be read; open its package", e);
    }
  }
}

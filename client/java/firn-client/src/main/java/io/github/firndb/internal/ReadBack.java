package io.github.firndb.internal;

import io.github.firndb.codec.Codec;
import io.github.firndb.codec.CodecException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares an event with what its data decodes to, and names the first difference. */
final class ReadBack {
  private final Codec codec;

  ReadBack(Codec codec) {
    this.codec = codec;
  }

  void compare(@Nullable Object given, @Nullable Object read, String path) {
    if (Objects.deepEquals(given, read)) {
      return;
    }
    if (given == null || read == null || !matches(given, read, path)) {
      String other = kind(given).equals(kind(read)) ? "another value" : kind(read);
      throw new CodecException(path, kind(given) + " would be read back as " + other);
    }
  }

  /** Looks closer, since equals is false for a record with an array, or for 1L and 1 in a map. */
  private boolean matches(Object given, Object read, String path) {
    if (given instanceof Map<?, ?> left && read instanceof Map<?, ?> right) {
      if (!left.keySet().equals(right.keySet())) {
        return false;
      }
      left.forEach((key, value) -> compare(value, right.get(key), path + "/" + key));
      return true;
    } else if (given instanceof List<?> left && read instanceof List<?> right) {
      return itemsMatch(left.toArray(), right.toArray(), path);
    } else if (given instanceof Object[] left && read instanceof Object[] right) {
      return itemsMatch(left, right, path);
    } else if (given instanceof Optional<?> left && read instanceof Optional<?> right) {
      compare(left.orElse(null), right.orElse(null), path);
      return true;
    } else if (isExactNumber(given) && isExactNumber(read)) {
      return given.toString().equals(read.toString());
    }
    return given.getClass().equals(read.getClass()) && fieldsMatch(given, read, path);
  }

  private boolean itemsMatch(Object[] given, Object[] read, String path) {
    if (given.length != read.length) {
      return false;
    }
    for (int i = 0; i < given.length; i++) {
      compare(given[i], read[i], path + "/" + i);
    }
    return true;
  }

  private boolean fieldsMatch(Object given, Object read, String path) {
    Class<?> type = given.getClass();
    try {
      if (!type.isRecord()) {
        boolean lacksEquals =
            type.getMethod("equals", Object.class).getDeclaringClass().equals(Object.class);
        return lacksEquals && Arrays.equals(codec.encode(given), codec.encode(read));
      }
      for (RecordComponent component : type.getRecordComponents()) {
        Method accessor = component.getAccessor();
        accessor.setAccessible(true);
        compare(accessor.invoke(given), accessor.invoke(read), path + "/" + component.getName());
      }
      return true;
    } catch (ReflectiveOperationException e) {
      throw new CodecException(path, "an accessor of " + type.getSimpleName() + " failed", e);
    }
  }

  private static boolean isExactNumber(Object value) {
    return value instanceof Number && !(value instanceof Double) && !(value instanceof Float);
  }

  private static String kind(@Nullable Object value) {
    return value == null ? "null" : "a " + value.getClass().getSimpleName();
  }
}

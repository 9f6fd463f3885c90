package io.github.firndb.internal;

import io.github.firndb.codec.Codec;
import io.github.firndb.codec.CodecException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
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
      throw new CodecException(path, kind(given) + " would be read back as " + change(given, read));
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
    } else if (isSequence(given) && isSequence(read)) {
      return itemsMatch(((Collection<?>) given).toArray(), ((Collection<?>) read).toArray(), path);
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
      if (!type.isRecord() && KotlinClasses.isData(type)) {
        for (Field field : KotlinClasses.fields(type)) {
          field.setAccessible(true);
          compare(field.get(given), field.get(read), path + "/" + field.getName());
        }
        return true;
      } else if (!type.isRecord()) {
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

  private static boolean isSequence(Object value) {
    return value instanceof Collection && !(value instanceof Set);
  }

  private static String change(@Nullable Object given, @Nullable Object read) {
    boolean isSameKind = kind(given).equals(kind(read));
    if (given == null || read == null || isSameKind) {
      return (isSameKind ? "another value" : kind(read))
          + "; check its declared type, its annotations and the constructor";
    }
    return kind(read) + "; use " + kind(read) + ", or declare the exact type";
  }

  private static String kind(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    Class<?> type =
        Stream.<Class<?>>of(List.class, Set.class, Map.class, Collection.class)
            .filter(container -> container.isInstance(value))
            .findFirst()
            .orElse(value.getClass());
    String name = type.isAnonymousClass() ? type.getName() : type.getSimpleName();
    return (name.matches("(?i)[aeio].*") ? "an " : "a ") + name;
  }
}

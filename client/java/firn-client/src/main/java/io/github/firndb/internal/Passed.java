package io.github.firndb.internal;

import io.github.firndb.codec.EventType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A caller's object, which is refused if it has changed since it was passed. It cannot be encoded
 * at that moment instead, because the codec belongs to the client that gets it later.
 */
public final class Passed {
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return Shape.of(type);
        }
      };

  private final Object value;
  private final String method;
  private volatile @Nullable Object[] content;

  /** Remembers what an object contains when it is passed to a method. */
  public Passed(Object value, String method) {
    this.value = value;
    this.method = method;
    this.content = contentOf(value);
  }

  /** Returns the object without a check. */
  public Object value() {
    return value;
  }

  /** Encodes the object, or throws if it has changed. */
  public <T> T encode(Function<Object, T> encoder) {
    if (!Arrays.deepEquals(content, contentOf(value))) {
      throw new IllegalArgumentException(
          "the object that was passed to "
              + method
              + " has changed since; pass a new one each time, with copies of its lists and maps");
    }
    T encoded = encoder.apply(value);
    content = contentOf(value); // a getter may have filled its field
    return encoded;
  }

  /** Flattens an object. Hash codes alone would not do: those of 0L and -1L are equal. */
  private static @Nullable Object[] contentOf(Object root) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
    List<@Nullable Object> values = new ArrayList<>(List.of(root));
    List<@Nullable Object> content = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      Collection<?> parts = partsOf(value);
      if (parts != null && seen.add(value)) {
        values.addAll(parts);
      }
      content.add(parts == null ? copyOf(value) : parts.size());
    }
    return content.toArray();
  }

  private static @Nullable Collection<?> partsOf(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case Collection<?> items -> items;
      case Map<?, ?> map -> List.of(map.keySet(), map.values());
      case Object[] items -> Arrays.asList(items);
      case Optional<?> optional -> optional.stream().toList();
      default -> SHAPES.get(value.getClass()).partsOf(value);
    };
  }

  private static @Nullable Object copyOf(@Nullable Object value) {
    if (value == null) {
      return null;
    }
    if (value.getClass().isArray()) {
      int length = Array.getLength(value);
      Object copy = Array.newInstance(value.getClass().getComponentType(), length);
      System.arraycopy(value, 0, copy, 0, length);
      return copy;
    }
    // A Date changes its hash code, and a StringBuilder or an AtomicLong only its text.
    return SHAPES.get(value.getClass()).isOpaque()
        ? List.of(value, value.hashCode())
        : value.toString();
  }

  private record Shape(List<Field> fields, boolean isOpaque) {
    static Shape of(Class<?> type) {
      boolean hasHashCode =
          Stream.of(type.getMethods())
              .anyMatch(
                  m -> m.getName().equals("hashCode") && m.getDeclaringClass() != Object.class);
      boolean isEvent =
          KotlinClasses.isRecordOrData(type) || type.isAnnotationPresent(EventType.class);
      // Another class's hashCode may cover only an id, but its private fields may be caches.
      boolean isOpaque = hasHashCode && !isEvent;
      List<Field> fields = new ArrayList<>();
      for (Class<?> c = type; c != null; c = c.getSuperclass()) {
        KotlinClasses.fields(c).stream()
            .filter(field -> (!isOpaque || isSettable(field)) && field.trySetAccessible())
            .forEach(fields::add);
      }
      return new Shape(fields, isOpaque);
    }

    private static boolean isSettable(Field field) {
      return Modifier.isPublic(field.getModifiers())
          || Stream.of(field.getDeclaringClass().getMethods())
              .map(Method::getName)
              .anyMatch(("set" + field.getName())::equalsIgnoreCase);
    }

    /** Returns null for an object whose inside cannot be read. */
    @Nullable List<@Nullable Object> partsOf(Object owner) {
      if (fields.isEmpty()) {
        return null;
      }
      List<@Nullable Object> parts = new ArrayList<>();
      parts.add(isOpaque ? owner.hashCode() : 0);
      try {
        for (Field field : fields) {
          parts.add(field.get(owner));
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
      return parts;
    }
  }
}

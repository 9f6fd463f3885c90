package io.github.firndb.internal;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows that a caller's object has changed since it was passed. The object cannot be encoded at
 * that moment instead, because the codec belongs to the client that gets it later.
 */
public record ContentHash(long hash) {
  /** Has nothing for a class whose own hashCode covers its content. */
  private static final ClassValue<Optional<List<Field>>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> c = type; c != null && c != Record.class; c = c.getSuperclass()) {
            KotlinClasses.fields(c).stream().filter(Field::trySetAccessible).forEach(fields::add);
          }
          boolean hasHashCode =
              Arrays.stream(type.getMethods())
                  .anyMatch(
                      m -> m.getName().equals("hashCode") && m.getDeclaringClass() != Object.class);
          // A record's hashCode would miss a change in an array.
          boolean isLeaf = fields.isEmpty() || (hasHashCode && !type.isRecord());
          return isLeaf ? Optional.empty() : Optional.of(fields);
        }
      };

  /** Takes the content that an object has now, at any depth. */
  public static ContentHash of(@Nullable Object root) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
    List<@Nullable Object> values = new ArrayList<>();
    values.add(root);
    long hash = 0;
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      Collection<?> parts = partsOf(value);
      if (parts != null && seen.add(value)) {
        values.addAll(parts);
      }
      hash *= 1_000_003;
      hash += parts == null ? Arrays.deepHashCode(new Object[] {value}) : parts.size();
    }
    return new ContentHash(hash);
  }

  /** Throws unless the object has the same content as it had when it was passed to a method. */
  public void check(@Nullable Object value, String method) {
    if (!equals(of(value))) {
      throw new IllegalArgumentException(
          "the object that was passed to "
              + method
              + " has changed since; pass a new one each time, with copies of its lists and maps");
    }
  }

  private static @Nullable Collection<?> partsOf(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case Collection<?> items -> items;
      case Map<?, ?> map -> List.of(map.keySet(), map.values());
      case Object[] items -> Arrays.asList(items);
      case Optional<?> optional -> optional.stream().toList();
      default -> FIELDS.get(value.getClass()).map(fields -> read(fields, value)).orElse(null);
    };
  }

  private static List<@Nullable Object> read(List<Field> fields, Object owner) {
    List<@Nullable Object> values = new ArrayList<>(fields.size());
    try {
      for (Field field : fields) {
        values.add(field.get(owner));
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
    return values;
  }
}

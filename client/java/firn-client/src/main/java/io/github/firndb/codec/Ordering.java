package io.github.firndb.codec;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Chooses the containers that are stored sorted, because their order can differ between JVMs. */
final class Ordering {
  private Ordering() {}

  static boolean isSetToSort(@Nullable Object value) {
    if (value instanceof SortedSet<?> set) {
      requireNatural(set.comparator());
    }
    return value instanceof Set;
  }

  static boolean isMapToSort(@Nullable Object value) {
    if (value instanceof SortedMap<?, ?> map) {
      requireNatural(map.comparator());
    }
    return value instanceof Map && !(value instanceof LinkedHashMap);
  }

  private static void requireNatural(@Nullable Comparator<?> order) {
    if (order != null && !order.equals(Comparator.naturalOrder())) {
      throw new IllegalArgumentException(
          "a set or map would lose its comparator; use a List, or a LinkedHashMap for a map");
    }
  }
}

package io.github.firndb.codec;

import io.github.firndb.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one state that its classes lack. If a class has misspelt a nullable field, that
 * would always be read as null.
 */
final class SkippedFields {
  private static final int SHORTEST = 4; // of the longer name, so that x and y differ

  private final Set<List<Object>> seen = new HashSet<>();

  /** For a skipped field, a declared one with a similar name. */
  private final Map<String, String> alike = new LinkedHashMap<>();

  void add(String name, @Nullable Collection<Object> declared) {
    if (declared != null && seen.add(List.of(name, declared))) {
      declared.stream()
          .map(String::valueOf)
          .filter(other -> areAlike(name, other))
          .forEach(other -> alike.put(name, other));
    }
  }

  void refuseMisspelt(byte[] json) {
    if (!alike.isEmpty()) {
      refuseMisspelt(Json.parse(json), List.of());
    }
  }

  private void refuseMisspelt(Json value, List<String> path) {
    if (value.isArray()) {
      for (int i = 0; i < value.asList().size(); i++) {
        refuseMisspelt(value.get(i), child(path, String.valueOf(i)));
      }
    } else if (value.isObject()) {
      for (Map.Entry<String, Json> field : value.asMap().entrySet()) {
        List<String> place = child(path, field.getKey());
        String declared = alike.get(field.getKey());
        if (declared != null && !value.has(declared)) {
          throw new FieldPath(place)
              .failure("the class has no such field, but has " + declared, null);
        }
        refuseMisspelt(field.getValue(), place);
      }
    }
  }

  private static List<String> child(List<String> path, String step) {
    List<String> steps = new ArrayList<>(path);
    steps.add(step);
    return steps;
  }

  /** Reports whether names differ only in case, in punctuation, and by one typing error. */
  static boolean areAlike(String first, String second) {
    StringBuilder a = lettersOf(first);
    StringBuilder b = lettersOf(second);
    final boolean isLong = Math.max(a.length(), b.length()) >= SHORTEST;
    for (int end = 0; end < 2; end++) {
      while (!a.isEmpty() && !b.isEmpty() && a.charAt(0) == b.charAt(0)) {
        a.deleteCharAt(0);
        b.deleteCharAt(0);
      }
      a.reverse();
      b.reverse();
    }
    int longer = Math.max(a.length(), b.length());
    boolean isOneError = longer == 1 || (longer == 2 && a.compareTo(b.reverse()) == 0);
    return longer == 0
        || (isLong && isOneError && a.append(b).chars().noneMatch(Character::isDigit));
  }

  private static StringBuilder lettersOf(String name) {
    return new StringBuilder(name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", ""));
  }
}

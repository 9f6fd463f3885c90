package io.github.firndb.internal;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the names of streams, types, tags and keys before they are sent. */
public final class Names {
  private Names() {}

  /**
   * Returns the name if it is usable. A null or empty name could select everything, and UTF-8 would
   * turn different unpaired surrogates into the same character.
   */
  public static String require(String name, String what) {
    Objects.requireNonNull(name, what);
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the " + what + " is empty; pass at least one character");
    }
    int index = 0;
    while (index < name.length()) {
      int codePoint = name.codePointAt(index);
      if (Character.getType(codePoint) == Character.SURROGATE) {
        throw new IllegalArgumentException(
            "the " + what + " \"" + name + "\" has an unpaired surrogate; pass valid Unicode");
      }
      index += Character.charCount(codePoint);
    }
    return name;
  }

  /** Checks and copies names. It sorts a set, whose order can differ in the JVM of a retry. */
  public static List<String> requireAll(Collection<String> names, String what) {
    Stream<String> checked = names.stream().map(name -> require(name, what));
    return (names instanceof Set ? checked.sorted() : checked).toList();
  }
}

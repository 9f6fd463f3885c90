package io.github.firndb.internal;

import java.util.Objects;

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
}

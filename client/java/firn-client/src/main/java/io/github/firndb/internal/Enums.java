package io.github.firndb.internal;

import io.github.firndb.error.UnsupportedException;
import io.github.firndb.json.Json;
import java.util.Locale;

/** Converts between constants and their names in the HTTP API. */
public final class Enums {
  private Enums() {}

  /** Returns the API's name for a constant. */
  public static String format(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the constant that a node has named. */
  public static <T extends Enum<T>> T parse(Json name, Class<T> type) {
    for (T constant : type.getEnumConstants()) {
      if (format(constant).equals(name.asString())) {
        return constant;
      }
    }
    throw new UnsupportedException(
        "the node sent the unknown " + type.getSimpleName() + " " + name + "; upgrade this client");
  }
}

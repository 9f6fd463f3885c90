package io.github.firndb.json;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/** Reads times. The JDK's general parser would cost more than all the rest of an event. */
final class Times {
  /** A 0 stands for any digit. A node writes this with up to nine decimals, and then a Z. */
  private static final String USUAL = "0000-00-00T00:00:00.000000000";

  private static final int SECONDS_END = USUAL.indexOf('.');

  private Times() {}

  /**
   * Reads a time that follows RFC 3339.
   *
   * @throws DateTimeException if the text is no such time
   */
  static Instant parse(String text) {
    if (!isUsual(text)) {
      return OffsetDateTime.parse(text).toInstant();
    }
    int nanos = 0;
    for (int i = SECONDS_END + 1; i < USUAL.length(); i++) {
      nanos = 10 * nanos + (i < text.length() - 1 ? text.charAt(i) - '0' : 0);
    }
    int year = 100 * twoDigits(text, 0) + twoDigits(text, 2);
    return LocalDateTime.of(
            year,
            twoDigits(text, 5),
            twoDigits(text, 8),
            twoDigits(text, 11),
            twoDigits(text, 14),
            twoDigits(text, 17),
            nanos)
        .toInstant(ZoneOffset.UTC);
  }

  private static boolean isUsual(String text) {
    int zone = text.length() - 1;
    if (zone < SECONDS_END || zone > USUAL.length() || text.charAt(zone) != 'Z') {
      return false;
    }
    for (int i = 0; i < zone; i++) {
      char c = text.charAt(i);
      boolean fits = USUAL.charAt(i) == '0' ? c >= '0' && c <= '9' : c == USUAL.charAt(i);
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  private static int twoDigits(String text, int start) {
    return 10 * (text.charAt(start) - '0') + (text.charAt(start + 1) - '0');
  }
}

package io.github.firndb.axon;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.axonframework.messaging.eventstreaming.Tag;

/** Writes Axon's tags, which can hold any text, so that different tags stay different in Firn. */
final class Tags {
  private static final int BYTES_MAX = 255;

  /** The number of code points that fit before a hash, at four bytes each. */
  private static final int CODE_POINTS_BEFORE_HASH = 47;

  /** Firn counts these as white space, although they have no width. */
  private static final Set<Integer> INVISIBLE =
      Set.of(0xad, 0x180e, 0x200b, 0x200e, 0x200f, 0x2060, 0xfeff);

  private static final HexFormat HEX = HexFormat.of();

  private Tags() {}

  /** Returns the key of an encoded tag, or an empty string if the tag was cut within its key. */
  static String keyOf(String encoded) {
    return encoded.substring(0, Math.max(0, encoded.indexOf(':')));
  }

  /** Returns the tags in Firn's form, sorted. */
  static List<String> encode(Set<Tag> tags) {
    return tags.stream().map(tag -> encode(tag, ':')).sorted().toList();
  }

  /** Returns key, separator and value. Stored events depend on this form: it must never change. */
  static String encode(Tag tag, char separator) {
    String key = escape(tag.key()).replace(String.valueOf(separator), escape(separator));
    String text = key + separator + escape(tag.value());
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length <= BYTES_MAX) {
      return text;
    }
    // Escaped text never contains "%#", so a short tag cannot imitate a hashed one.
    String start = text.substring(0, text.offsetByCodePoints(0, CODE_POINTS_BEFORE_HASH));
    return start + "%#" + sha256(bytes);
  }

  private static String escape(String text) {
    int[] points = text.codePoints().toArray();
    var escaped = new StringBuilder();
    for (int i = 0; i < points.length; i++) {
      boolean atEdge = i == 0 || i == points.length - 1;
      if (needsEscape(points[i], atEdge)) {
        escaped.append(escape((char) points[i]));
      } else {
        escaped.appendCodePoint(points[i]);
      }
    }
    return escaped.toString();
  }

  private static String escape(char character) {
    return "%" + HEX.toHexDigits(character);
  }

  private static boolean needsEscape(int point, boolean atEdge) {
    return switch (Character.getType(point)) {
      case Character.CONTROL, Character.SURROGATE -> true;
      case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      case Character.SPACE_SEPARATOR -> atEdge;
      default -> point == '%' || INVISIBLE.contains(point);
    };
  }

  private static String sha256(byte[] bytes) {
    try {
      return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}

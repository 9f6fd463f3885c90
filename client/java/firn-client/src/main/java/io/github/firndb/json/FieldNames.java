package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keeps recent field names, because each event of a page repeats them. */
final class FieldNames {
  private static final int NAME_BYTES_MAX = 24;
  private static final int SLOT_BITS = 10;

  /** Threads share this without a lock. An entry is immutable, and a lost one is made again. */
  private static final @Nullable Name[] RECENT = new Name[1 << SLOT_BITS];

  private FieldNames() {}

  private static final class Name {
    final byte[] ascii;
    final String text;

    Name(byte[] ascii) {
      this.ascii = ascii;
      this.text = new String(ascii, ISO_8859_1).intern(); // so that it equals a constant at once
    }
  }

  static String of(byte[] ascii, int start, int end) {
    int length = end - start;
    if (length == 0 || length > NAME_BYTES_MAX) {
      return new String(ascii, start, length, ISO_8859_1);
    }
    int sample =
        length << 24 | ascii[start] << 16 | ascii[start + length / 2] << 8 | ascii[end - 1];
    int slot = (sample * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
    Name name = RECENT[slot];
    if (name == null || !Arrays.equals(name.ascii, 0, name.ascii.length, ascii, start, end)) {
      name = new Name(Arrays.copyOfRange(ascii, start, end));
      RECENT[slot] = name;
    }
    return name.text;
  }
}

package io.github.firndb.decide;

import io.github.firndb.codec.Codec;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The fingerprints of an input with the names of its classes, and without. */
record InputForms(UUID named, UUID unnamed) {
  private static final long VERSION_BITS = 0xf000;
  private static final long VERSION_8 = 0x8000;

  /** Takes a mark with the named form. Returns null unless the input has classes. */
  static @Nullable InputForms of(Mark mark, @Nullable Object input, Codec codec) {
    UUID named = mark.input();
    if (input == null || named == null) {
      return null;
    }
    UUID unnamed = Fingerprints.ofInput(mark.command(), Inputs.encodeUnnamed(input, codec));
    return unnamed.equals(named) ? null : new InputForms(named, unnamed);
  }

  /** Returns the one that is stored. It has a half of each form, and version 8. */
  UUID fingerprint() {
    return new UUID(anyClass().getMostSignificantBits(), named.getLeastSignificantBits());
  }

  /** Returns one that matches a stored input with the same values, and any names. */
  UUID anyClass() {
    return new UUID((unnamed.getMostSignificantBits() & ~VERSION_BITS) | VERSION_8, 0);
  }
}

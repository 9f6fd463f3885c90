package io.github.firndb.codec;

import io.github.firndb.internal.Libraries;
import org.jspecify.annotations.Nullable;

/** Looks for Jackson at first use, so that a client of untyped events never loads it. */
final class DetectedCodec implements Codec {
  // Two threads may each create one, which is harmless.
  private static volatile @Nullable Codec found;

  @Override
  public byte[] encode(Object value) {
    return jackson(value.getClass()).encode(value);
  }

  @Override
  public <T> T decode(byte[] json, Class<T> type) {
    return jackson(type).decode(json, type);
  }

  @Override
  public <T> T decodeState(byte[] json, Class<T> type) {
    return jackson(type).decodeState(json, type);
  }

  private static @Nullable Codec find() {
    if (Libraries.link("tools.jackson.databind.ObjectMapper")) {
      return Jackson3Codec.create();
    }
    return Libraries.link("com.fasterxml.jackson.databind.ObjectMapper")
        ? Jackson2Codec.create()
        : null;
  }

  private static Codec jackson(Class<?> type) {
    Codec codec = found;
    if (codec != null) {
      return codec;
    }
    try {
      codec = find();
    } catch (LinkageError e) {
      throw new IllegalStateException(
          "Jackson cannot be loaded: "
              + e
              + "; use the versions of jackson-annotations and jackson-core that your"
              + " jackson-databind requires, or set a codec with Firn.builder().codec()",
          e);
    }
    if (codec == null) {
      throw new IllegalStateException(
          type.getName()
              + " needs a codec; add the dependency tools.jackson.core:jackson-databind (in a"
              + " module, require it too), or set one with Firn.builder().codec()");
    }
    found = codec;
    return codec;
  }
}

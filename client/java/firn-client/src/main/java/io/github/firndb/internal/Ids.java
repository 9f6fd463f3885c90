package io.github.firndb.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/** Ids that depend only on a command, as {@code DeriveID} and {@code NameID} make them in Go. */
public final class Ids {
  private Ids() {}

  /** Returns the version 5 UUID of a name. */
  public static UUID named(UUID namespace, String name) {
    return hash("SHA-1", 5, namespace, name.getBytes(UTF_8));
  }

  /** Returns the id of a command's event. */
  public static UUID derived(UUID command, long index) {
    return hash("SHA-256", 8, command, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
  }

  private static UUID hash(String algorithm, int version, UUID namespace, byte[] name) {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks " + algorithm, e);
    }
    digest.update(
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(namespace.getMostSignificantBits())
            .putLong(namespace.getLeastSignificantBits())
            .array());
    byte[] bytes = digest.digest(name);
    bytes[6] = (byte) ((bytes[6] & 0x0f) | (version << 4));
    bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80);
    ByteBuffer bits = ByteBuffer.wrap(bytes);
    return new UUID(bits.getLong(0), bits.getLong(Long.BYTES));
  }
}

package io.github.firndb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.json.Json;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The exact bytes of an event's data or metadata. It is immutable. */
public final class Payload {
  /** The payload of an event without data or metadata. */
  public static final Payload EMPTY = new Payload(new byte[0]);

  private final byte[] bytes;

  private Payload(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns a payload with a copy of the bytes. */
  public static Payload of(byte[] bytes) {
    return new Payload(bytes.clone());
  }

  /** Returns a payload with the value as compact JSON. */
  public static Payload of(Json json) {
    return new Payload(json.toBytes());
  }

  /**
   * Returns a payload with the bytes that the text encodes.
   *
   * @throws IllegalArgumentException if it is not Base64
   */
  public static Payload ofBase64(String text) {
    return text.isEmpty() ? EMPTY : new Payload(Base64.getDecoder().decode(text));
  }

  /** Returns a copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /**
   * Parses the bytes. An empty payload is JSON's null.
   *
   * @throws IllegalArgumentException if they are not JSON
   */
  public Json json() {
    return isEmpty() ? Json.NULL : Json.parse(bytes);
  }

  /** Reports whether there are no bytes. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Payload payload && Arrays.equals(bytes, payload.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns the bytes as UTF-8 text, with a replacement character for any that are invalid. */
  @Override
  public String toString() {
    return new String(bytes, UTF_8);
  }
}

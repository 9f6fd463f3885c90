package io.github.firndb.codec;

/** Converts between objects and JSON in UTF-8. An implementation must be safe for many threads. */
public interface Codec {
  /**
   * Returns the JSON of a value. A value must give the same bytes in every process, because Firn
   * recognises a retry by them.
   *
   * @throws CodecException if the value has no JSON form
   */
  byte[] encode(Object value);

  /**
   * Returns the instance that the JSON describes.
   *
   * @throws CodecException if the data does not fit the class
   */
  <T> T decode(byte[] json, Class<T> type);

  /**
   * Like {@link #decode}, for the state of a fold, which may have gained fields. Jackson's codecs
   * skip these, unless one looks like a misspelling of a field that the data lacks.
   */
  default <T> T decodeState(byte[] json, Class<T> type) {
    return decode(json, type);
  }

  /**
   * Returns a codec for Jackson 3 if it is on the class path, or else for Jackson 2. With neither,
   * the codec fails when it is used; untyped events need no codec.
   */
  static Codec detect() {
    return new DetectedCodec();
  }
}

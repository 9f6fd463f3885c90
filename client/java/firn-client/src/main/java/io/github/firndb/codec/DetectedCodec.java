package io.github.firndb.codec;

final class DetectedCodec implements Codec {
  @Override
  public byte[] encode(Object value) {
    throw new IllegalStateException("no codec; set one");
  }

  @Override
  public <T> T decode(byte[] json, Class<T> type) {
    throw new IllegalStateException("no codec; set one");
  }
}

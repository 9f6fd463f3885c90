package io.github.firndb.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A body that is still on its connection. One thread reads it, and any thread may close it. */
final class ResponseBody implements AutoCloseable {
  private static final int PIECE_BYTES = 16 << 10;

  /** The JDK reads through native memory of the requested size, and keeps it for each thread. */
  private static final int READ_BYTES_MAX = 64 << 10;

  /** A longer body's memory is allocated as its bytes arrive. */
  private static final int TRUSTED_BYTES_MAX = 16 << 20;

  final Head head;
  private final InputStream content;
  private final Connection connection;
  private final AtomicBoolean finished = new AtomicBoolean();

  /** What precedes the body. The length is negative if it is not known. */
  record Head(
      int status,
      @Nullable String clusterId,
      @Nullable String contentType,
      long length,
      boolean keepsAlive) {
    boolean isOk(String mediaType) {
      return status == 200 && contentType != null && contentType.startsWith(mediaType);
    }
  }

  ResponseBody(Head head, InputStream content, Connection connection) {
    this.head = head;
    this.content = content;
    this.connection = connection;
  }

  byte[] readAll(long end, Cancellation cancellation) throws IOException {
    byte[] bytes = connection.within(end, cancellation, this::readToEnd);
    finish(head.keepsAlive());
    return bytes;
  }

  /** Returns the next bytes as soon as there are any, or none at the end. */
  byte[] readSome(long end, Cancellation cancellation) throws IOException {
    if (finished.get()) {
      return new byte[0];
    }
    byte[] piece = new byte[PIECE_BYTES];
    int count = connection.within(end, cancellation, () -> content.read(piece));
    if (count < 0) {
      finish(head.keepsAlive());
    }
    return Arrays.copyOf(piece, Math.max(count, 0));
  }

  /** Closes the connection, unless the body has ended. */
  @Override
  public void close() {
    finish(false);
  }

  private byte[] readToEnd() throws IOException {
    boolean isTrusted = head.length() >= 0 && head.length() <= TRUSTED_BYTES_MAX;
    byte[] bytes = new byte[isTrusted ? (int) head.length() : PIECE_BYTES];
    int size = 0;
    while (size != head.length()) {
      if (size == bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.multiplyExact(size, 2));
      }
      int count = content.read(bytes, size, Math.min(bytes.length - size, READ_BYTES_MAX));
      if (count < 0) { // The stream throws if the body was cut short.
        break;
      }
      size += count;
    }
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  private void finish(boolean isReusable) {
    if (finished.getAndSet(true)) {
      return;
    }
    if (isReusable) {
      connection.release();
    } else {
      connection.close();
    }
  }
}

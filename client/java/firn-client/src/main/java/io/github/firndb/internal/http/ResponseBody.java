package io.github.firndb.internal.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A body that is still on its connection. One thread reads it, and any thread may close it. */
final class ResponseBody implements AutoCloseable {
  private static final int PIECE_BYTES = 16 << 10;

  final Head head;
  private final InputStream content;
  private final Connection connection;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final AtomicBoolean finished = new AtomicBoolean();

  /** What precedes the body. */
  record Head(
      int status, @Nullable String clusterId, @Nullable String contentType, boolean keepsAlive) {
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
    byte[] bytes = connection.within(end, cancellation, content::readAllBytes);
    finish(head.keepsAlive());
    return bytes;
  }

  /**
   * Waits for more bytes, and passes on each line that they complete. Returns false at the end of
   * the body.
   */
  boolean readSome(long end, Cancellation cancellation, Consumer<byte[]> onLine)
      throws IOException {
    if (finished.get()) {
      return false;
    }
    byte[] piece = new byte[PIECE_BYTES];
    int count = connection.within(end, cancellation, () -> content.read(piece));
    if (count < 0) {
      finish(head.keepsAlive());
      return false;
    }
    int start = 0;
    for (int i = 0; i < count; i++) {
      if (piece[i] == '\n') {
        line.write(piece, start, i - start);
        start = i + 1;
        onLine.accept(line.toByteArray());
        line.reset();
      }
    }
    line.write(piece, start, count - start);
    return true;
  }

  /** Closes the connection, unless the body has ended. */
  @Override
  public void close() {
    finish(false);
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

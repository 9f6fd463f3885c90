package io.github.firndb.internal.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.DefaultContentLengthStrategy;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;

/** Finds the responses in a connection's bytes. It is the only user of Apache HttpCore. */
final class ResponseReader {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final Http1Config LIMITS =
      Http1Config.custom().setMaxLineLength(LINE_BYTES_MAX).setMaxHeaderCount(256).build();

  private final SessionInputBufferImpl buffer =
      new SessionInputBufferImpl(BUFFER_BYTES, LINE_BYTES_MAX);
  private final DefaultHttpResponseParser parser = new DefaultHttpResponseParser(LIMITS);

  /** Reads a head, and returns the body that follows it. */
  ResponseBody read(InputStream in, Connection connection) throws IOException {
    HttpResponse head = readHead(in);
    long length = lengthOf(head);
    InputStream content;
    if (length >= 0) {
      content = new ContentLengthInputStream(buffer, in, length);
    } else if (length == ContentLengthStrategy.CHUNKED) {
      content = new ChunkedInputStream(buffer, in, LIMITS);
    } else {
      content = new IdentityInputStream(buffer, in);
    }
    boolean keepsAlive =
        DefaultConnectionReuseStrategy.INSTANCE.keepAlive(null, head, HttpCoreContext.create());
    return new ResponseBody(
        new ResponseBody.Head(
            head.getCode(),
            header(head, "Firn-Cluster-Id"),
            header(head, "Content-Type"),
            keepsAlive),
        content,
        connection);
  }

  /** Skips informational responses. */
  HttpResponse readHead(InputStream in) throws IOException {
    try {
      while (true) {
        HttpResponse head = parser.parse(buffer, in);
        if (head == null) {
          throw new EOFException("the connection was closed before a response arrived");
        }
        if (head.getCode() >= 200) {
          return head;
        }
      }
    } catch (HttpException | IllegalArgumentException e) {
      throw malformed(e);
    }
  }

  boolean hasUnreadBytes() {
    return buffer.hasBufferedData();
  }

  private static long lengthOf(HttpResponse head) throws IOException {
    if (head.getCode() == 204 || head.getCode() == 304) {
      return 0;
    }
    try {
      return DefaultContentLengthStrategy.INSTANCE.determineLength(head);
    } catch (HttpException e) {
      throw malformed(e);
    }
  }

  private static @Nullable String header(HttpResponse head, String name) {
    Header header = head.getFirstHeader(name);
    return header == null ? null : header.getValue();
  }

  private static IOException malformed(Exception cause) {
    return new IOException("the response is not HTTP/1.1: " + cause.getMessage(), cause);
  }
}

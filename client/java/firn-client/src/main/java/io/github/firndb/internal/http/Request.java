package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 request. It refuses a target or a header that could end its line. */
final class Request {
  private static final byte[] NO_BODY = {};

  private final String method;
  private final String target;
  private final StringBuilder headers = new StringBuilder(128);
  private byte[] body = NO_BODY;

  /** The target follows the address, and is already escaped. */
  Request(String method, String target) {
    this.method = method;
    this.target = requirePrintable(target, '!', "request target");
  }

  Request header(String name, String value) {
    headers.append(name).append(": ").append(requirePrintable(value, ' ', name)).append("\r\n");
    return this;
  }

  Request token(@Nullable String token) {
    return token == null ? this : header("Authorization", "Bearer " + token);
  }

  Request body(String contentType, byte[] body) {
    this.body = body;
    return header("Content-Type", contentType);
  }

  /** Returns the head and the body, for one write. The prefix goes before the target. */
  byte[] toBytes(String prefix, String host) {
    boolean hasLength = body.length > 0 || !(method.equals("GET") || method.equals("CONNECT"));
    String head =
        method
            + " "
            + prefix
            + target
            + " HTTP/1.1\r\nHost: "
            + host
            + "\r\nUser-Agent: firn-java\r\n"
            + headers.toString()
            + (hasLength ? "Content-Length: " + body.length + "\r\n\r\n" : "\r\n");
    byte[] bytes = Arrays.copyOf(head.getBytes(US_ASCII), head.length() + body.length);
    System.arraycopy(body, 0, bytes, head.length(), body.length);
    return bytes;
  }

  /** Leaves the text out of its message, because it may be a secret. */
  private static String requirePrintable(String text, char lowest, String what) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < lowest || text.charAt(i) > '~') {
        throw new IllegalArgumentException(
            "the " + what + " has a line break or another invalid character; use printable ASCII");
      }
    }
    return text;
  }
}

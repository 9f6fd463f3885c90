package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Queue;

/** Extracts the data of server-sent events from bytes that arrive in arbitrary pieces. */
final class EventParser {
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final StringBuilder data = new StringBuilder();
  private final Queue<String> complete = new ArrayDeque<>();

  void feed(byte[] bytes) {
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        line.write(bytes, start, i - start);
        start = i + 1;
        endLine();
      }
    }
    line.write(bytes, start, bytes.length - start);
  }

  boolean hasNext() {
    return !complete.isEmpty();
  }

  String next() {
    return complete.remove();
  }

  private void endLine() {
    String text = line.toString(UTF_8);
    line.reset();
    if (text.startsWith("data:")) {
      data.append(text, "data:".length(), text.length()).append('\n');
    } else if (text.isBlank() && !data.isEmpty()) {
      complete.add(data.toString());
      data.setLength(0);
    }
  }
}

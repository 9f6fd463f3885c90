package io.github.firndb.group;

import io.github.firndb.json.Json;
import java.util.ArrayList;
import java.util.List;

/** The outcome of the delivery with this token. */
record Answer(String token, Outcome outcome) {
  private static final int REQUEST_BYTES_MAX = 512 << 10;

  /** Returns the bodies of as few requests as can hold the answers. */
  static List<Json> toBodies(List<Answer> answers) {
    List<Json> bodies = new ArrayList<>();
    List<Json> items = new ArrayList<>();
    int bytes = 0;
    for (Answer answer : answers) {
      if (bytes + answer.bytesMax() > REQUEST_BYTES_MAX) {
        bodies.add(Json.object().put("answers", items).build());
        items = new ArrayList<>();
        bytes = 0;
      }
      items.add(answer.outcome.toJson(answer.token));
      bytes += answer.bytesMax();
    }
    if (!items.isEmpty()) {
      bodies.add(Json.object().put("answers", items).build());
    }
    return bodies;
  }

  /** An escaped character has up to 6 bytes, and all else fits into 80. */
  private int bytesMax() {
    return 80 + token.length() + (outcome.reason() == null ? 0 : 6 * Outcome.REASON_CHARS_MAX);
  }
}

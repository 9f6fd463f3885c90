package io.github.firndb.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.internal.Params;
import io.github.firndb.json.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What a worker reports for a delivery. A delay of zero leaves the choice to the group. */
record Outcome(String name, @Nullable String reason, Duration delay) {
  static final Outcome ACK = new Outcome("ack", null, Duration.ZERO);
  static final Outcome RELEASE = new Outcome("release", null, Duration.ZERO);

  static final int REASON_CHARS_MAX = 256; // These fit into the 1,024 bytes that are kept.

  static Outcome park(@Nullable String reason) {
    return new Outcome("park", reason, Duration.ZERO);
  }

  static Outcome of(Throwable failure) {
    if (failure instanceof ParkException) {
      return park(failure.getMessage());
    }
    if (failure instanceof RetryAfterException retry) {
      String name = retry instanceof NotNowException ? "not-now" : "retry";
      return new Outcome(name, retry.getMessage(), retry.delay());
    }
    return new Outcome("retry", failure.toString(), Duration.ZERO);
  }

  Json toJson(String token) {
    return Json.object()
        .put("token", token)
        .put("outcome", name)
        .put("reason", reason == null ? null : shortened(reason))
        .put("delay", delay.isZero() ? null : Params.duration(delay))
        .build();
  }

  private static String shortened(String reason) {
    String start = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    return new String(start.getBytes(UTF_8), UTF_8); // This replaces unpaired surrogates.
  }
}

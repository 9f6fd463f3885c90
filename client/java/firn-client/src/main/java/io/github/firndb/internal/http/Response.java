package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.error.TooLargeException;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import org.jspecify.annotations.Nullable;

/**
 * What an address has answered.
 *
 * @param clusterId the {@code Firn-Cluster-Id} header
 * @param json the body, if it is a JSON object
 * @param excerpt the start of any body that is not a result
 * @param stream the open body of a stream, which the receiver must close
 */
record Response(
    int status,
    @Nullable String clusterId,
    @Nullable Json json,
    String excerpt,
    @Nullable ResponseBody stream) {
  static Response of(int status, @Nullable String clusterId, byte[] body) {
    Json json = objectOf(body);
    boolean isResult = json != null && status / 100 == 2;
    String excerpt =
        isResult
            ? ""
            : new String(body, 0, Math.min(body.length, 200), UTF_8)
                .replaceAll("\\p{Cntrl}+", " ")
                .strip();
    return new Response(status, clusterId, json, excerpt, null);
  }

  /** Parses a node's JSON. A state or a SQL value in it can be deeper than the parser allows. */
  static Json parse(byte[] body) {
    try {
      return Json.parse(body);
    } catch (JsonException e) {
      throw e.isTooDeep()
          ? Failures.causedBy(
              e, new TooLargeException("the client cannot parse the response: " + e.getMessage()))
          : e;
    }
  }

  private static @Nullable Json objectOf(byte[] body) {
    try {
      Json json = parse(body);
      return json.isObject() ? json : null;
    } catch (IllegalArgumentException notJson) {
      return null;
    }
  }

  boolean isSuccess() {
    return status / 100 == 2;
  }
}

package io.github.firndb.internal;

import io.github.firndb.Expect;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.json.Json;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes values as the HTTP API takes them. */
public final class Params {
  private static final Pattern DURATION_PART = Pattern.compile("([\\d.]+)(ns|µs|ms|s|m|h|d)");

  private static final Pattern NANOSECOND_TIME = Pattern.compile("[\\d-]{10}T[\\d:]{8}\\.\\d{9}Z");

  private Params() {}

  /** Returns the parameters that select events, in a new mutable map. */
  public static Map<String, Object> selection(Selection selection) {
    final Query query = selection.query();
    Map<String, Object> params = new LinkedHashMap<>();
    putPresent(params, "stream", selection.stream());
    putPresent(params, "category", selection.category());
    putPresent(params, "stream-prefix", selection.prefix());
    putPresent(params, "query", query == null ? null : query.toJson().toString());
    return params;
  }

  private static void putPresent(Map<String, Object> params, String name, @Nullable String value) {
    if (value != null) {
      params.put(name, value);
    }
  }

  /** Returns an immutable copy with one parameter set. */
  public static Map<String, Object> with(Map<String, Object> params, String name, Object value) {
    Map<String, Object> copy = new HashMap<>(params);
    copy.put(name, value);
    return Map.copyOf(copy);
  }

  /** Writes a point for a request that is not about one stream. */
  public static String point(Point point) {
    return point(point, null);
  }

  /** Writes a point. Without a stream it refuses a revision, which a node would misread. */
  public static String point(Point point, @Nullable String stream) {
    if (point instanceof Position position) {
      return position.value() == 0 ? "start" : "@" + position.value();
    }
    if (point instanceof Revision && stream == null) {
      throw new IllegalArgumentException(
          "the revision " + point + " has a meaning only in one stream; pass a Position");
    }
    return point.toString();
  }

  /** Reads a position of a response, with the time of its event if the node has sent that. */
  public static Position parsePosition(Json answer, String field, String timeField) {
    Instant time = answer.find(timeField).map(Json::asInstant).orElse(null);
    return new Position(answer.get(field).asLong(), time);
  }

  /** Rounds up the start of a forward read. A node would round down, and add earlier events. */
  public static String roundUp(String point) {
    return NANOSECOND_TIME.matcher(point).matches()
        ? time(Instant.parse(point).plusNanos(999))
        : point;
  }

  /** Writes an expectation as a number or a word. */
  public static Json expect(Expect expect) {
    return expect instanceof Revision revision
        ? Json.of(revision.value())
        : Json.of(expect.toString());
  }

  /** Writes a time with the precision that Firn stores. */
  public static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.MICROS).toString();
  }

  /** Writes a duration. It rounds up to microseconds, because zero often means "no limit". */
  public static String duration(Duration duration) {
    BigDecimal seconds =
        BigDecimal.valueOf(duration.toSeconds()).add(BigDecimal.valueOf(duration.toNanosPart(), 9));
    return seconds.setScale(6, RoundingMode.UP).stripTrailingZeros().toPlainString() + "s";
  }

  /** Reads a duration as a node writes it, such as {@code 1d2h0.5s}. */
  public static Duration parseDuration(String text) {
    if (!DURATION_PART.matcher(text).replaceAll("").isEmpty()) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not a valid duration; use text like 1h30m");
    }
    Duration sum = Duration.ZERO;
    for (Matcher part = DURATION_PART.matcher(text); part.find(); ) {
      ChronoUnit unit =
          switch (part.group(2)) {
            case "ns" -> ChronoUnit.NANOS;
            case "µs" -> ChronoUnit.MICROS;
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
          };
      BigDecimal unitNanos = BigDecimal.valueOf(unit.getDuration().toNanos());
      sum = sum.plusNanos(new BigDecimal(part.group(1)).multiply(unitNanos).longValueExact());
    }
    return sum;
  }

  /** Returns a count that must be at least 1. */
  public static long positive(long count, String what) {
    if (count < 1) {
      throw new IllegalArgumentException("the " + what + " is " + count + "; pass at least 1");
    }
    return count;
  }
}

package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.json.Json;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request to the HTTP API, and the rules for repeating it. Each option returns a copy. */
public final class Call {
  final String method;
  final String path;

  // These are assigned only on a new copy, before it is returned.
  Map<String, Json> params = Map.of();
  byte @Nullable [] body;
  @Nullable String key;
  Set<String> checkpoints = Set.of();
  boolean changes;
  boolean idempotent = true;
  Duration wait = Duration.ZERO;
  Duration patience = Duration.ofSeconds(3);
  @Nullable Duration timeout;
  boolean longRunning;
  boolean blocks;
  boolean streams;
  boolean shareable;

  private Call(String method, String path) {
    this.method = method;
    this.path = path;
  }

  /** Returns a GET of a path under {@code /v1/}, such as {@code head}. */
  public static Call get(String path) {
    return new Call("GET", path);
  }

  /** Returns a POST to a path under {@code /v1/}. */
  public static Call post(String path) {
    return new Call("POST", path);
  }

  /** Returns an append, which may share a request with others. It takes no parameter or key. */
  public static Call append(Json body) {
    return post("append").body(body).changes().with(copy -> copy.shareable = true);
  }

  /** Returns a PUT to a path under {@code /v1/}. */
  public static Call put(String path) {
    return new Call("PUT", path);
  }

  /** Returns a PATCH of a path under {@code /v1/}. */
  public static Call patch(String path) {
    return new Call("PATCH", path);
  }

  /** Returns a DELETE of a path under {@code /v1/}. */
  public static Call delete(String path) {
    return new Call("DELETE", path);
  }

  /** Escapes a name for a path. Dots are escaped too, because ".." would leave the path. */
  public static String segment(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name is empty; pass a non-empty string");
    }
    return escape(name).replace(".", "%2E");
  }

  static String escape(String text) {
    // URLEncoder would write "?" instead, and so name something else.
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "\"" + text + "\" has an unpaired surrogate; pass valid Unicode text");
    }
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /**
   * Sets a parameter to what {@link Json#of} accepts. Null removes it, and a collection repeats it.
   */
  public Call param(String name, @Nullable Object value) {
    return params(Collections.<String, @Nullable Object>singletonMap(name, value));
  }

  /**
   * Sets several parameters, each like {@link #param}. A {@link Point} is not sent as one, but
   * {@linkplain #reliesOn(Point) relied on}.
   */
  public Call params(Map<String, ? extends @Nullable Object> values) {
    var all = new LinkedHashMap<>(params);
    Call relying = this;
    for (var entry : values.entrySet()) {
      Object value = entry.getValue();
      if (value == null) {
        all.remove(entry.getKey());
      } else if (value instanceof Point point) {
        relying = relying.reliesOn(point);
      } else {
        boolean isDocument = value instanceof Json json && (json.isObject() || json.isArray());
        all.put(entry.getKey(), Json.of(isDocument ? value.toString() : value));
      }
    }
    return relying.with(copy -> copy.params = all);
  }

  /** Sets the body. */
  public Call body(Json body) {
    return with(copy -> copy.body = body.toBytes());
  }

  /** Sets the {@code Idempotency-Key} header. */
  public Call key(String key) {
    return with(copy -> copy.key = key);
  }

  /** Makes a node refuse the call if one of the points is from a result that the store has lost. */
  public Call reliesOn(Collection<? extends @Nullable Point> points) {
    var all = new LinkedHashSet<>(checkpoints);
    for (Point point : points) {
      if (point instanceof Position(long value, Instant time) && value > 0 && time != null) {
        all.add(value + " " + time);
      }
    }
    return all.isEmpty() ? this : with(copy -> copy.checkpoints = all);
  }

  /** Like {@link #reliesOn(Collection)}, for one point. */
  public Call reliesOn(@Nullable Point point) {
    return reliesOn(Collections.singleton(point));
  }

  /** Marks a call whose outcome is unknown if its response is lost. */
  public Call changes() {
    return with(copy -> copy.changes = true);
  }

  /** Marks a change that must not be repeated after an unknown outcome. */
  public Call notIdempotent() {
    return with(copy -> copy.idempotent = false);
  }

  /** Sets how long a node may hold the request on purpose. This sets no parameter. */
  public Call waits(Duration wait) {
    return with(copy -> copy.wait = wait);
  }

  /** Sets the time for the first attempt, in addition to {@link #waits}. */
  public Call patience(Duration patience) {
    return with(copy -> copy.patience = patience);
  }

  /** Sets the time for all attempts, instead of the client's timeout. */
  public Call timeout(Duration timeout) {
    return with(copy -> copy.timeout = timeout);
  }

  /** Marks a call that a node may work on for any length of time. */
  public Call longRunning() {
    return with(copy -> copy.longRunning = true);
  }

  /** Marks a call that a node may hold until its time limit. */
  public Call blocks() {
    return with(copy -> copy.blocks = true);
  }

  Call streams() {
    return with(copy -> copy.streams = true);
  }

  /** Returns whether a node may take long on purpose. */
  boolean isHeld() {
    return !wait.isZero() || longRunning || blocks || streams;
  }

  /**
   * Returns the call's queue. Each route has its own, so that slow queries do not hold up appends.
   * Held calls have none. Nor do the calls of groups, whose leases are running.
   */
  @Nullable String queue() {
    int slash = path.indexOf('/');
    String route = slash < 0 ? path : path.substring(0, slash);
    if (isHeld() || route.equals("groups")) {
      return null;
    }
    return params.containsKey("wait-for") ? route + " with waitFor" : route;
  }

  private Call with(Consumer<Call> change) {
    var copy = new Call(method, path);
    copy.params = params;
    copy.body = body;
    copy.key = key;
    copy.checkpoints = checkpoints;
    copy.changes = changes;
    copy.idempotent = idempotent;
    copy.wait = wait;
    copy.patience = patience;
    copy.timeout = timeout;
    copy.longRunning = longRunning;
    copy.blocks = blocks;
    copy.streams = streams;
    copy.shareable = shareable;
    change.accept(copy);
    return copy;
  }
}

package io.github.firndb.internal.http;

import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One request to {@code /v1/appends}. It gives each line its result as soon as that arrives. */
final class SharedRequest {
  private static final String NDJSON = "application/x-ndjson";

  private final Connections connections;
  private final SharedAppends.Route route;
  private final List<SharedLine> gathered;
  private final List<SharedLine> sent = new ArrayList<>();
  private final Cancellation never = new Cancellation(null);
  private final long end;

  SharedRequest(Connections connections, SharedAppends.Route route, List<SharedLine> gathered) {
    this.connections = connections;
    this.route = route;
    this.gathered = gathered;
    long last = gathered.get(0).end;
    for (SharedLine line : gathered) {
      last = line.end - last > 0 ? line.end : last;
    }
    this.end = last;
  }

  /** Completes every line. If the address lacks the route, it first calls {@code onRefusal}. */
  void send(Runnable onRefusal) {
    Throwable failure;
    try {
      transfer(onRefusal);
      if (sent.stream().allMatch(line -> line.result.isDone())) {
        return;
      }
      failure = new EOFException("the response has no result for this append");
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
    }
    for (SharedLine line : gathered) {
      line.result.completeExceptionally(failure);
    }
  }

  private void transfer(Runnable onRefusal) throws IOException {
    // Lines are claimed only now, so that a failure to connect leaves no outcome unknown.
    Connection connection = connections.acquire(route.url(), end, never);
    for (SharedLine line : gathered) {
      if (line.claim()) {
        sent.add(line);
      }
    }
    if (sent.isEmpty()) {
      connection.release();
      return;
    }
    try (ResponseBody body = connection.send(request(), end, never)) {
      connections.reached = true;
      int status = body.head.status();
      if (body.head.isOk(NDJSON)) {
        while (body.readSome(end, never, line -> settle(line, body.head.clusterId()))) {
          // Each caller continues as soon as its line has arrived.
        }
      } else if (isRefusal(status)) {
        onRefusal.run();
        sent.forEach(SharedLine::sendAlone);
      } else if (status / 100 != 2) {
        Response common = Response.of(status, body.head.clusterId(), body.readAll(end, never));
        sent.forEach(line -> line.result.complete(Optional.of(common)));
      }
    }
  }

  private Request request() {
    long limit = 0;
    int size = 0;
    for (SharedLine line : sent) {
      limit = Math.max(limit, line.limit);
      size += line.body.length + 1;
    }
    ByteBuffer body = ByteBuffer.allocate(size);
    sent.forEach(line -> body.put(line.body).put((byte) '\n'));
    String query = "timeout=" + limit / Nanos.MILLISECOND + "ms";
    return Store.request(route.store(), "POST", "appends", query)
        .token(route.token())
        .body(NDJSON, body.array());
  }

  /** A proxy may refuse the route. Nothing was applied then. */
  private static boolean isRefusal(int status) {
    boolean isAboutCaller = status == 401 || status == 421;
    return status == 501 || (status / 100 == 4 && !isAboutCaller);
  }

  private void settle(byte[] text, @Nullable String clusterId) {
    try {
      Json line = Json.parse(text);
      boolean isResult = line.has("result");
      Json content = line.get(isResult ? "result" : "problem");
      int status = isResult ? 200 : content.get("status").asInt();
      int index = line.get("index").asInt();
      boolean isCoherent = content.isObject() && (isResult || status >= 400);
      if (isCoherent && index >= 0 && index < sent.size()) {
        var response = new Response(status, clusterId, content, "", null);
        sent.get(index).result.complete(Optional.of(response));
      }
    } catch (JsonException e) { // Its caller's outcome is unknown when the response ends.
      Transport.LOG.log(Level.DEBUG, "a line of a shared response cannot be read", e);
    }
  }
}

package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent attempts to append share a request.
 *
 * <p>An append leaves at once, in its caller's thread, unless two requests are in flight. Then it
 * gathers with others until one of those ends, or for 10 ms. A shared request has a thread of its
 * own, because interrupting a caller would close the socket for all.
 */
final class SharedAppends {
  private static final int IN_FLIGHT_MAX = 2;
  private static final long GATHER_NANOS = 10 * Nanos.MILLISECOND;
  private static final int LINES_MAX = 256;
  private static final int REQUEST_BYTES_MAX = 512 << 10;
  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final long REFUSAL_NANOS = 60 * Nanos.SECOND;

  private final Connections connections;
  private final ExecutorService senders =
      Executors.newCachedThreadPool(Transport.daemons("firn-appends"));
  private final Map<String, Long> refusedAt = new ConcurrentHashMap<>(); // by address
  private final Map<Route, Lane> lanes = new HashMap<>(); // guarded by this; none is idle

  /** What appends must have in common to share a request. */
  record Route(String url, @Nullable String token, @Nullable Store store) {
    /** Leaves out the token. */
    @Override
    public String toString() {
      return url;
    }
  }

  /** A route's traffic. Lines gather only while a request is in flight. */
  private static final class Lane {
    List<SharedLine> gathered = new ArrayList<>();
    int gatheredBytes;
    int inFlight;
  }

  SharedAppends(Connections connections) {
    this.connections = connections;
  }

  /** Returns the line's own response, from a shared request or from {@code alone}. */
  Response send(
      Route route, SharedLine line, Cancellation cancellation, Connection.Step<Response> alone)
      throws IOException {
    if (line.body.length > LINE_BYTES_MAX || isRefused(route.url())) {
      return alone.run();
    }
    try {
      if (join(route, line)) {
        awaitCompany(route, line, cancellation);
      }
      if (!cancellation.await(line.result, Nanos.until(line.end))) {
        if (line.withdraw()) {
          connections.dropIdle(route.url());
        }
        throw new SocketTimeoutException("the request timed out");
      }
      Response response = line.response();
      return response != null ? response : alone.run();
    } finally {
      line.withdraw();
      leave(route, line);
    }
  }

  void close() {
    senders.shutdown();
  }

  private boolean isRefused(String url) {
    Long time = refusedAt.get(url);
    return time != null && Nanos.since(time) < REFUSAL_NANOS;
  }

  /** Returns whether the line is the first to gather. Its caller then keeps the time for all. */
  private synchronized boolean join(Route route, SharedLine line) {
    Lane lane = lanes.computeIfAbsent(route, key -> new Lane());
    int bytes = line.body.length + 1;
    if (lane.gathered.size() == LINES_MAX || lane.gatheredBytes + bytes > REQUEST_BYTES_MAX) {
      dispatch(route, lane);
    }
    lane.gathered.add(line);
    lane.gatheredBytes += bytes;
    if (lane.inFlight < IN_FLIGHT_MAX) {
      dispatch(route, lane);
    }
    return lane.gathered.size() == 1;
  }

  private void awaitCompany(Route route, SharedLine line, Cancellation cancellation) {
    try {
      cancellation.await(line.result, GATHER_NANOS);
    } catch (RuntimeException cancelled) {
      line.withdraw();
      throw cancelled;
    } finally {
      dispatchIfLedBy(route, line);
    }
  }

  private synchronized void dispatchIfLedBy(Route route, SharedLine line) {
    Lane lane = lanes.get(route);
    if (lane != null && !lane.gathered.isEmpty() && lane.gathered.get(0).equals(line)) {
      dispatch(route, lane);
    }
  }

  /** Sends what has gathered. The caller holds the lock. */
  private void dispatch(Route route, Lane lane) {
    List<SharedLine> lines = lane.gathered;
    lane.gathered = new ArrayList<>();
    lane.gatheredBytes = 0;
    lines.removeIf(line -> line.hasLeft);
    if (lines.size() == 1) {
      lane.inFlight++;
      lines.get(0).countsAsRequest = true;
      lines.get(0).sendAlone();
    } else if (!lines.isEmpty()) {
      try {
        senders.execute(() -> sendTogether(route, lines));
        lane.inFlight++;
      } catch (RejectedExecutionException | OutOfMemoryError noThread) {
        lines.forEach(SharedLine::sendAlone);
      }
    }
  }

  private void sendTogether(Route route, List<SharedLine> lines) {
    try {
      new SharedRequest(connections, route, lines)
          .send(() -> refusedAt.put(route.url(), System.nanoTime()));
    } finally {
      requestEnded(route);
    }
  }

  private synchronized void leave(Route route, SharedLine line) {
    line.hasLeft = true;
    if (line.countsAsRequest) {
      requestEnded(route);
    }
  }

  private synchronized void requestEnded(Route route) {
    Lane lane = requireNonNull(lanes.get(route));
    lane.inFlight--;
    if (lane.inFlight < IN_FLIGHT_MAX) {
      dispatch(route, lane);
    }
    if (lane.inFlight == 0) {
      lanes.remove(route);
    }
  }
}

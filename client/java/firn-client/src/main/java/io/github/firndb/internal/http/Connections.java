package io.github.firndb.internal.http;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;

/** The connections of a client. They use HTTP/1.1, so each request in flight has its own. */
final class Connections {
  private final Dialer dialer;
  private final Map<String, Endpoint> endpoints = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** Whether a node has answered, which shows that the TLS settings are right. */
  volatile boolean reached;

  Connections(Dialer dialer) {
    this.dialer = dialer;
  }

  /** Returns an idle connection or a new one. The caller must send on it, or release it. */
  Connection acquire(String url, long end, Cancellation cancellation) throws IOException {
    Endpoint endpoint = endpoints.computeIfAbsent(url, Endpoint::new);
    if (closed) { // Checked second, so that a concurrent close finds the endpoint.
      throw new CancellationException("the client was closed");
    }
    Connection idle = endpoint.takeIdle();
    return idle != null ? idle : dialer.open(endpoint, end, cancellation);
  }

  void dropIdle(String url) {
    endpoints.computeIfAbsent(url, Endpoint::new).dropIdle();
  }

  /** Closes the connections once the requests in flight have ended. It does not wait for that. */
  void close() {
    closed = true;
    endpoints.values().forEach(Endpoint::close);
  }
}

package io.github.firndb.internal.http;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client.
 *
 * <p>They use HTTP/1.1, so each request in flight has its own. With HTTP/2, the JDK puts all on one
 * connection, and fails those beyond the node's limit of streams, which long polls can use up.
 */
final class Connections {
  private final Settings settings;
  private final Lock replacing = new ReentrantLock();
  private volatile @Nullable JdkClient client;

  /** Whether a node has answered, which shows that the TLS settings are right. */
  volatile boolean reached;

  Connections(Settings settings) {
    this.settings = settings;
    client = new JdkClient(settings);
  }

  /**
   * Waits for the head of the response. The calling thread keeps the time limit, because
   * HttpClient.send can wait forever after an OutOfMemoryError.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // completing a future cannot fail
  ResponseBody send(HttpRequest request, long nanos, boolean wantsStream, Cancellation cancellation)
      throws IOException {
    JdkClient sender = client();
    // The handler completes this itself, so that a busy common pool does not delay a response.
    var received = new CompletableFuture<ResponseBody>();
    var exchange = sender.http.sendAsync(request, handler(received, wantsStream));
    // Otherwise the JDK completes it in the common pool, or on small machines in a new thread.
    received.thenRun(() -> exchange.complete(null));
    try {
      await(exchange, sender, nanos, cancellation);
    } catch (IOException | CancellationException e) {
      abandon(received);
      exchange.cancel(true);
      throw e;
    }
    if (received.isDone()) {
      return received.join();
    }
    try {
      // Only the response to a CONNECT bypasses the handler.
      throw new IOException(
          "the proxy refused the connection with status "
              + exchange.join().statusCode()
              + "; proxy passwords are not supported, so add the host to http.nonProxyHosts");
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
  }

  /** Closes the connections once the requests in flight have ended. It does not wait for that. */
  void close() {
    replacing.lock();
    try {
      JdkClient closing = client;
      client = null;
      if (closing != null) {
        closing.shutdown();
      }
    } finally {
      replacing.unlock();
    }
  }

  private static void await(
      CompletableFuture<?> exchange, JdkClient sender, long nanos, Cancellation cancellation)
      throws IOException {
    long end = System.nanoTime() + nanos;
    while (!cancellation.await(exchange, Math.min(Nanos.until(end), Nanos.SECOND))) {
      if (sender.isDead()) {
        throw new IOException("the HTTP client's thread has died");
      }
      if (Nanos.until(end) <= 0) {
        throw new HttpTimeoutException("request timed out");
      }
    }
  }

  private static BodyHandler<ResponseBody> handler(
      CompletableFuture<ResponseBody> received, boolean wantsStream) {
    return head -> {
      var body = new ResponseBody(head, wantsStream);
      if (!received.complete(body)) {
        body.close();
      }
      return body;
    };
  }

  /** Closes a response that has just arrived, or that arrives later. */
  private static void abandon(CompletableFuture<ResponseBody> received) {
    if (!received.cancel(false)) {
      received.join().close();
    }
  }

  private JdkClient client() {
    JdkClient open = requireOpen();
    if (!open.isDead()) {
      return open;
    }
    replacing.lock();
    try {
      if (requireOpen().isDead()) {
        client = new JdkClient(settings);
        Transport.LOG.log(
            Level.WARNING,
            "the HTTP client's thread died and was replaced; check the JVM's memory");
      }
      return requireOpen();
    } finally {
      replacing.unlock();
    }
  }

  private JdkClient requireOpen() {
    JdkClient open = client;
    if (open == null) {
      throw new CancellationException("the client was closed");
    }
    return open;
  }
}

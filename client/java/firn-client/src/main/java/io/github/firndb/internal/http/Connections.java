package io.github.firndb.internal.http;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client.
 *
 * <p>They use HTTP/1.1, so each request in flight has its own. With HTTP/2, the JDK puts all on one
 * connection, and fails those beyond the node's limit of streams, which long polls can use up.
 */
final class Connections {
  private volatile @Nullable HttpClient client;

  /** Whether a node has answered, which shows that the TLS settings are right. */
  volatile boolean reached;

  Connections(Settings settings) {
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(Duration.ofSeconds(3))
            .proxy(settings.usesProxies() ? new Proxies() : HttpClient.Builder.NO_PROXY);
    if (settings.tls() != null) {
      builder.sslContext(settings.tls());
    }
    if (!settings.usesTls()) {
      // Without TLS, the JDK's tasks only move bytes. Handing them to a pool costs more than they
      // do.
      builder.executor(Runnable::run);
    }
    client = builder.build();
  }

  /**
   * Waits for the head of the response. Only an interrupt or the time limit ends the wait. This is
   * the fast way: the JDK passes each asynchronous response to the common pool, or on small
   * machines to a new thread.
   */
  ResponseBody send(HttpRequest.Builder request, long nanos) throws IOException {
    var received = new CompletableFuture<ResponseBody>();
    try {
      return client()
          .send(request.timeout(Duration.ofNanos(nanos)).build(), handler(received, false))
          .body();
    } catch (InterruptedException e) {
      abandon(received);
      throw Cancellation.interrupted();
    } catch (IllegalArgumentException e) {
      throw new IOException("the response is malformed: " + e.getMessage(), e);
    }
  }

  /** Like {@link #send}, but another thread can end the wait. */
  ResponseBody sendCancellably(
      HttpRequest.Builder request, long nanos, boolean wantsStream, Cancellation cancellation)
      throws IOException {
    // The handler completes this itself, so that a busy common pool does not delay a response.
    var received = new CompletableFuture<ResponseBody>();
    var exchange = client().sendAsync(request.build(), handler(received, wantsStream));
    try {
      if (!cancellation.await(CompletableFuture.anyOf(received, exchange), nanos)) {
        throw new HttpTimeoutException("request timed out");
      }
      return received.isDone() ? received.join() : exchange.join().body();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (HttpTimeoutException | CancellationException e) {
      abandon(received);
      exchange.cancel(true);
      throw e;
    }
  }

  /** Closes the connections once the requests in flight have ended. It does not wait for that. */
  void close() {
    HttpClient closing = client;
    // Before Java 21, the garbage collector ends a client that is unreachable. Its threads are
    // daemons.
    client = null;
    if (closing != null && Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdown").invoke(closing);
      } catch (ReflectiveOperationException e) {
        Transport.LOG.log(Level.DEBUG, "the connections are left to the garbage collector", e);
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

  private HttpClient client() {
    HttpClient open = client;
    if (open == null) {
      throw new CancellationException("the client was closed");
    }
    return open;
  }
}

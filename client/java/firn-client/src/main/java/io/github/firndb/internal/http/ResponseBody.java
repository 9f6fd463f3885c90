package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** A body that is read with a time limit. The JDK's own timeout ends with the headers. */
final class ResponseBody implements BodySubscriber<ResponseBody> {
  final int status;
  final @Nullable String clusterId;
  final boolean streams;

  // Guarded by this object's lock.
  private final List<ByteBuffer> buffers = new ArrayList<>();
  private CompletableFuture<Boolean> readable = new CompletableFuture<>();
  private boolean ended;
  private @Nullable Throwable failure;

  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean closed;

  ResponseBody(HttpResponse.ResponseInfo head, boolean wantsStream) {
    status = head.statusCode();
    clusterId = head.headers().firstValue("Firn-Cluster-Id").orElse(null);
    streams =
        wantsStream
            && status == 200
            && head.headers().firstValue("Content-Type").orElse("").startsWith("text/event-stream");
  }

  /** Returns the whole body, or the next bytes of a stream, which are none at its end. */
  byte[] read(Cancellation cancellation, long nanos) throws IOException {
    if (!cancellation.await(readable(), nanos)) {
      throw new HttpTimeoutException("the response has stalled");
    }
    byte[] bytes = drain();
    if (streams && bytes.length > 0) {
      requireNonNull(subscription).request(1);
    }
    return bytes;
  }

  /** Closes the connection, unless the body has ended. */
  void close() {
    synchronized (this) {
      if (ended) {
        return;
      }
    }
    closed = true;
    Flow.Subscription open = subscription;
    if (open != null) {
      open.cancel();
    }
  }

  private synchronized CompletableFuture<Boolean> readable() {
    return readable;
  }

  private synchronized byte[] drain() throws IOException {
    boolean hasStreamed = streams && !buffers.isEmpty();
    if (failure != null && !hasStreamed) {
      throw new IOException("the response was cut short: " + failure, failure);
    }
    byte[] bytes = new byte[buffers.stream().mapToInt(ByteBuffer::remaining).sum()];
    buffers.forEach(ByteBuffer.wrap(bytes)::put);
    buffers.clear();
    if (!ended) {
      readable = new CompletableFuture<>();
    }
    return bytes;
  }

  @Override
  public CompletionStage<ResponseBody> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    this.subscription = subscription;
    if (closed) {
      subscription.cancel();
    } else {
      subscription.request(streams ? 1 : Long.MAX_VALUE);
    }
  }

  @Override
  public void onNext(List<ByteBuffer> items) {
    if (streams && items.stream().noneMatch(ByteBuffer::hasRemaining)) {
      requireNonNull(subscription).request(1);
      return;
    }
    synchronized (this) {
      buffers.addAll(items);
      if (streams) {
        readable.complete(true);
      }
    }
  }

  @Override
  public synchronized void onError(Throwable error) {
    if (!ended) {
      failure = error;
      onComplete();
    }
  }

  @Override
  public synchronized void onComplete() {
    ended = true;
    readable.complete(true);
  }
}

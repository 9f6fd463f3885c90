package io.github.firndb.internal.http;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A body that can be sent only once, and knows whether it was.
 *
 * <p>With {@code jdk.httpclient.enableAllMethodRetry}, the JDK silently repeats a POST whose
 * connection broke. The failure of that repetition would hide that the first attempt may have
 * succeeded.
 */
final class RequestBody implements BodyPublisher {
  private final BodyPublisher bytes;
  private final AtomicBoolean taken = new AtomicBoolean();

  RequestBody(byte[] bytes) {
    this.bytes = BodyPublishers.ofByteArray(bytes);
  }

  /** Returns true if no byte was sent. None will be sent afterwards. */
  boolean withdraw() {
    return !taken.getAndSet(true);
  }

  @Override
  public long contentLength() {
    return bytes.contentLength();
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
    if (!taken.getAndSet(true)) {
      bytes.subscribe(subscriber);
      return;
    }
    subscriber.onSubscribe(
        new Flow.Subscription() {
          @Override
          public void request(long count) {}

          @Override
          public void cancel() {}
        });
    subscriber.onError(new IOException("the connection was closed before a response arrived"));
  }
}

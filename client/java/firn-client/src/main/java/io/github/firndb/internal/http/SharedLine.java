package io.github.firndb.internal.http;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** One caller's attempt in {@link SharedAppends}. */
final class SharedLine {
  /** Compact JSON, which has no line break. */
  final byte[] body;

  /** The nanoseconds that the node may take. */
  final long limit;

  /** When the caller gives up. */
  final long end;

  /** Empty if the caller is to send the append alone. */
  final CompletableFuture<Optional<Response>> result = new CompletableFuture<>();

  // Guarded by the lock of SharedAppends.
  boolean countsAsRequest;
  boolean hasLeft;

  // Guarded by this object's lock.
  private boolean withdrawn;
  private boolean sent;

  SharedLine(byte[] body, long limit, long end) {
    this.body = body;
    this.limit = limit;
    this.end = end;
  }

  /** Returns whether the line may be sent. If so, it counts as sent from now on. */
  synchronized boolean claim() {
    sent = !withdrawn;
    return sent;
  }

  /** Keeps the line from being sent later, and returns whether a node may have acted on it. */
  synchronized boolean withdraw() {
    withdrawn = true;
    return sent;
  }

  /** Tells the caller that no node has acted on the line, and that it must send it itself. */
  void sendAlone() {
    synchronized (this) {
      sent = false;
    }
    result.complete(Optional.empty());
  }

  /** Returns the complete result, which is null after {@link #sendAlone}. */
  @Nullable Response response() throws IOException {
    try {
      return result.join().orElse(null);
    } catch (CancellationException closed) {
      throw new CancellationException("the client was closed");
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException lost ? lost : new IOException(e.getCause());
    }
  }
}

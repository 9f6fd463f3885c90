package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Server-sent events, through any outage. After a reconnection, the node starts the stream again.
 */
public final class EventStream implements AutoCloseable {
  private static final long SILENCE_NANOS = 10 * Nanos.SECOND; // a node sends a comment every 3 s
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(200);

  private final Session session;
  private final Call call;
  private final StringBuilder partialData = new StringBuilder();
  private final Queue<String> completeData = new ArrayDeque<>();
  private volatile @Nullable Attempt connection;
  private final Session.Registration registration;

  EventStream(Session session, Call call) {
    this.session = session.forOperation().cancellable();
    this.call = call.streams();
    this.registration = session.onClose(this::stop);
  }

  /**
   * Waits for the data of the next event. Only one thread at a time may call this.
   *
   * @throws FirnException if the node reports an error that a retry would not cure
   * @throws CancellationException after a close, a cancellation or an interrupt
   */
  public Json next() {
    try {
      while (true) {
        Attempt current = connection;
        if (current == null) {
          current = new RetryLoop(session, call).run(true);
          connection = current;
          partialData.setLength(0);
          completeData.clear();
        }
        Json data = read(current);
        if (data != null) {
          return data;
        }
        disconnect();
        session.sleep(RECONNECT_PAUSE);
      }
    } catch (RuntimeException e) {
      disconnect();
      throw e;
    }
  }

  /** Ends the stream. Any thread may call this. */
  @Override
  public void close() {
    registration.close();
    stop();
  }

  /** Returns null if the stream must be opened again. */
  private @Nullable Json read(Attempt from) {
    Json data = readData(requireNonNull(from.response().stream()));
    if (data != null) {
      if (!data.has("error")) {
        return data;
      }
      FirnException error = FirnException.fromProblem(data.get("error"));
      if (error instanceof UnauthenticatedException
          && from.token != null
          && session.tokens.renews()) {
        from.token.rejected = true;
        return null;
      }
      if (error.retry() == Retry.NO) {
        throw error;
      }
    }
    session.transport.nodes.leave(from.url);
    return null;
  }

  /** Returns null if the stream ends, breaks or falls silent. */
  private @Nullable Json readData(ResponseBody body) {
    session.cancellation.check();
    try {
      while (completeData.isEmpty()) {
        if (!body.readSome(System.nanoTime() + SILENCE_NANOS, session.cancellation, this::add)) {
          return null;
        }
        keepUp();
      }
    } catch (IOException e) {
      Transport.LOG.log(Level.DEBUG, "reconnecting a broken stream", e);
      return null;
    }
    return Response.parse(completeData.remove().getBytes(UTF_8));
  }

  /** Takes a line of the stream. An empty one ends an event. */
  private void add(byte[] line) {
    String text = new String(line, UTF_8);
    if (text.startsWith("data:")) {
      partialData.append(text, "data:".length(), text.length()).append('\n');
    } else if (text.isBlank() && !partialData.isEmpty()) {
      completeData.add(partialData.toString());
      partialData.setLength(0);
    }
  }

  /** A stream makes no calls, and would not notice that the client has left its history. */
  private void keepUp() {
    Surveys surveys = session.transport.surveys;
    surveys.runIfDue(
        session, new Discovery(session, session.tokens.current(), Surveys.LIMIT_NANOS));
    session.requireSameStore(surveys.store());
  }

  private void stop() {
    session.cancel();
    disconnect();
  }

  private void disconnect() {
    Attempt current = connection;
    if (current != null) {
      connection = null;
      requireNonNull(current.response().stream()).close();
    }
  }
}

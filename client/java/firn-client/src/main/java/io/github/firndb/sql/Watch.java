package io.github.firndb.sql;

import io.github.firndb.Warning;
import io.github.firndb.error.ProgramException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.EventStream;
import io.github.firndb.internal.http.Session;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The results of a query as it changes. Iteration blocks until the next one, continues through any
 * outage, and ends when the watch or the client is closed. One thread iterates; any thread may
 * close.
 */
public final class Watch implements Iterable<Rows>, AutoCloseable {
  private static final Duration REPAIR_PAUSE = Duration.ofSeconds(1);

  private final Session session;
  private final EventStream results;
  private @Nullable Rows last;
  private @Nullable Rows pending;
  private @Nullable ProgramException stop; // until the view is repaired
  private @Nullable RuntimeException failure;

  Watch(Session session, Call call) {
    this.session = session;
    this.results = session.stream(call);
  }

  /** Returns the results that no iterator of this watch has returned yet. */
  @Override
  public Iterator<Rows> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return peek() != null;
      }

      @Override
      public Rows next() {
        Rows rows = peek();
        if (rows == null) {
          throw new NoSuchElementException("the watch is closed");
        }
        pending = null;
        return rows;
      }
    };
  }

  /** Ends the iteration, even while it waits, and releases the connection. */
  @Override
  public void close() {
    session.cancel();
    results.close();
  }

  private @Nullable Rows peek() {
    if (failure != null) { // a failed watch must not look like a closed one
      throw failure;
    }
    try {
      while (pending == null && !isClosed()) {
        receive();
      }
    } catch (RuntimeException e) {
      // A closing client cancels its streams before it counts as closed.
      boolean cancelled =
          e instanceof CancellationException && !Thread.currentThread().isInterrupted();
      boolean ended = cancelled || isClosed();
      close();
      if (!ended) {
        failure = e;
        throw e;
      }
    }
    return pending;
  }

  private void receive() {
    try {
      accept(new Rows(results.next()));
      stop = null;
    } catch (ProgramException e) {
      if (last == null) {
        throw e;
      }
      if (stop != null && Objects.equals(stop.getMessage(), e.getMessage())) {
        session.sleep(REPAIR_PAUSE);
      } else {
        pending = new Rows(e);
      }
      stop = e;
    }
  }

  private void accept(Rows rows) {
    // Each new connection starts with the current result.
    if (last != null && stop == null && rows.repeats(last)) {
      return;
    }
    List<Warning> reported = last == null ? List.of() : last.warnings();
    rows.warnings().stream().filter(warning -> !reported.contains(warning)).forEach(session::warn);
    last = rows;
    pending = rows;
  }

  private boolean isClosed() {
    return session.isCancelled() || session.isClosed();
  }
}

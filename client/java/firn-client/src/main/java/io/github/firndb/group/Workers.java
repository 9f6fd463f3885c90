package io.github.firndb.group;

import io.github.firndb.internal.http.Session;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A client's running workers. They stop together when it closes, so their waits do not add up. */
final class Workers {
  private final Set<Worker> running = new HashSet<>();
  private boolean hooked;
  private boolean closing;

  synchronized void add(Worker worker, Session session) {
    if (closing || session.isClosed()) {
      throw new IllegalStateException("the client is closed; start the worker on an open one");
    }
    if (!hooked) {
      session.onClose(this::close);
      hooked = true;
    }
    running.add(worker);
  }

  synchronized void remove(Worker worker) {
    running.remove(worker);
  }

  private void close() {
    List<Worker> workers;
    synchronized (this) {
      closing = true;
      workers = List.copyOf(running);
    }
    long start = System.nanoTime();
    workers.forEach(Worker::stop);
    workers.forEach(worker -> worker.closeWithClient(Duration.ofNanos(System.nanoTime() - start)));
  }
}

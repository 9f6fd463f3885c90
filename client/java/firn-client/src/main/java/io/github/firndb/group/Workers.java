package io.github.firndb.group;

import io.github.firndb.internal.http.Session;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The running workers. Those of one client stop together, so that their waits do not add up. */
final class Workers {
  private final Map<Worker, Session> clients = new ConcurrentHashMap<>();

  @SuppressWarnings("FutureReturnValueIgnored") // The worker logs its own failure.
  void add(Worker worker, Session client) {
    Session.Registration hook = client.onClose(() -> close(worker, client));
    clients.put(worker, client);
    worker
        .termination()
        .whenComplete(
            (result, failure) -> {
              hook.close();
              clients.remove(worker);
            });
  }

  private void close(Worker first, Session client) {
    // The first may be so new that it is not in the map yet.
    Set<Worker> closing = new HashSet<>(Set.of(first));
    clients.keySet().stream()
        .filter(worker -> client.equals(clients.get(worker)))
        .forEach(closing::add);
    long start = System.nanoTime();
    closing.forEach(Worker::stop);
    closing.forEach(worker -> worker.closeWithClient(Duration.ofNanos(System.nanoTime() - start)));
  }
}

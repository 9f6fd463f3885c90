package io.github.firndb.spring;

import io.github.firndb.Firn;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks the workers, and reads the head position, which needs a quorum and a valid token. */
record HealthCheck(Firn firn, WorkerLifecycle workers, Duration timeout) {
  record Result(boolean up, Map<String, Object> details) {}

  Result run() {
    Result store = checkStore();
    Map<String, String> failures = workers.failures();
    if (failures.isEmpty()) {
      return store;
    }
    var details = new HashMap<>(store.details());
    details.put("failedWorkers", failures);
    return new Result(false, details);
  }

  private Result checkStore() {
    // The client retries for longer than a probe waits, so the read runs in a thread to interrupt.
    var read = new FutureTask<>(() -> firn.head().position().value());
    var thread = new Thread(read, "firn-health");
    thread.setDaemon(true);
    thread.start();
    try {
      return new Result(
          true, Map.of("position", read.get(timeout.toMillis(), TimeUnit.MILLISECONDS)));
    } catch (ExecutionException e) {
      return down(String.valueOf(e.getCause()));
    } catch (TimeoutException e) {
      return down(
          "no answer within "
              + timeout.toMillis()
              + " ms; check that the nodes are reachable and have a quorum");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return down("the check was interrupted");
    } finally {
      read.cancel(true);
    }
  }

  private static Result down(String error) {
    return new Result(false, Map.of("error", error));
  }
}

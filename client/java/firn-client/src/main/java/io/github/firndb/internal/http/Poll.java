package io.github.firndb.internal.http;

import io.github.firndb.internal.http.ClusterIdentity.Shown;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A question to several addresses at once, each on a thread of its own. */
final class Poll {
  private final Map<String, CompletableFuture<Shown>> asked = new LinkedHashMap<>();
  private final Cancellation cancellation;

  Poll(List<String> urls, Function<String, Shown> ask, Cancellation cancellation) {
    this.cancellation = cancellation;
    for (String url : urls) {
      asked.computeIfAbsent(
          url, key -> CompletableFuture.supplyAsync(() -> ask.apply(url), Poll::start));
    }
  }

  /** Waits until one address has answered, or all have failed. */
  void awaitOne() {
    var answered = new CompletableFuture<Boolean>();
    var ended =
        asked.values().stream()
            .map(each -> each.thenApply(shown -> shown.status() > 0 && answered.complete(true)))
            .toArray(CompletableFuture<?>[]::new);
    cancellation.await(
        CompletableFuture.anyOf(answered, CompletableFuture.allOf(ended)), Nanos.FOREVER);
  }

  void await(long nanos, Set<String> butNotFor) {
    long end = System.nanoTime() + nanos;
    asked.forEach(
        (url, answer) -> {
          if (!butNotFor.contains(url)) {
            cancellation.await(answer, Nanos.until(end));
          }
        });
    cancellation.check(); // a cancelled question must not count as an address that is down
  }

  /** Each question has a time limit. */
  void awaitAll() {
    await(Nanos.FOREVER, Set.of());
  }

  /** Returns the answers that have come, in the order of the addresses. */
  Map<String, Shown> answers() {
    var answers = new LinkedHashMap<String, Shown>();
    asked.forEach(
        (url, answer) -> {
          if (answer.isDone() && !answer.isCompletedExceptionally()) {
            answers.put(url, answer.join());
          }
        });
    return answers;
  }

  private static void start(Runnable task) {
    Transport.daemons("firn-survey").newThread(task).start();
  }
}

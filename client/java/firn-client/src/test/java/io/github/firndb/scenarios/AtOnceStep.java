package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Firn;
import io.github.firndb.append.Appended;
import io.github.firndb.error.FirnException;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnCluster;
import io.github.firndb.testing.HttpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Appends from many threads on one client, through a proxy that makes them share a request. */
final class AtOnceStep {
  private final CountDownLatch shared = new CountDownLatch(1);
  private final AtomicBoolean losesResponse;

  AtOnceStep(boolean losesResponse) {
    this.losesResponse = new AtomicBoolean(losesResponse);
  }

  Object run(FirnCluster cluster, List<Json> steps) {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (var relay = new HttpRelay(cluster.urls().get(cluster.leader()), this::relay);
        Firn firn = cluster.clientBuilder().addresses(relay.url()).build()) {
      firn.head();
      var start = new CompletableFuture<Boolean>();
      var failures =
          steps.stream()
              .map(step -> start.thenApplyAsync(go -> failureOf(firn, step), threads))
              .toList();
      start.complete(true);
      List<Object> errors = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        Optional<String> kind = failures.get(i).join();
        if (kind.isPresent()) {
          errors.add(Map.of("i", i, "kind", kind.get()));
        }
      }
      assertThat(relay.requests("appends")).as("shared requests").isNotEmpty();
      return Map.of("ok", steps.size() - errors.size(), "errors", errors);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      threads.shutdownNow();
    }
  }

  private HttpRelay.@Nullable Reply relay(HttpRelay.Request request, Supplier<HttpRelay.Reply> node)
      throws InterruptedException {
    if (request.route().equals("append")) {
      var _ = shared.await(2, TimeUnit.SECONDS);
    }
    if (!request.route().equals("appends")) {
      return node.get();
    }
    shared.countDown();
    HttpRelay.Reply reply = node.get();
    return losesResponse.getAndSet(false) ? null : reply;
  }

  private static Optional<String> failureOf(Firn firn, Json step) {
    var in = new Arguments(step);
    assertThat(in.text("do")).isEqualTo("append");
    try {
      Appended appended = StoreSteps.append(firn, in);
      assertThat(appended.streams())
          .containsOnlyKeys(step.get("events").get(0).get("stream").asString());
      return Optional.empty();
    } catch (FirnException e) {
      return Optional.of(e.kind());
    } finally {
      in.assertAllRead();
    }
  }
}

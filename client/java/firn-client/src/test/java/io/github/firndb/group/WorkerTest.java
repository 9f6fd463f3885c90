package io.github.firndb.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Revision;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkerTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final WorkOptions TWO = WorkOptions.defaults().concurrency(2);

  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  record Paid(BigDecimal amount) {}

  private final String name = "g" + UUID.randomUUID().toString().replace("-", "");
  private final String stream = name + "-1";
  private final Group group =
      Group.named(name).category(name).retryMin(Duration.ofMillis(1)).lease(Duration.ofMinutes(10));
  private final Groups groups = firn.client().groups();
  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch proceed = new CountDownLatch(1);

  @Test
  void onlyCleanReturnAcknowledges() {
    declareWithEvent(group.maxAttempts(5));
    List<Boolean> last = new CopyOnWriteArrayList<>();
    groups.work(
        name,
        delivery -> {
          last.add(delivery.lastAttempt());
          switch (delivery.attempt()) {
            case 1 -> throw new IOException("checked");
            case 2 -> throw new StackOverflowError();
            case 3 -> throw new InterruptedException();
            case 4 -> Thread.currentThread().interrupt();
            default -> firn.client().head();
          }
        });
    assertThat(groups.waitFor(name)).isZero();
    assertThat(last).containsExactly(false, false, false, false, true);
  }

  @Test
  void typedHandlerRunsInTheFactorysThreadWithTheEventAsCause() {
    declareWithEvent(group.maxAttempts(1));
    firn.client().append(NewEvent.of(stream, "Unknown"));
    var seen = new CompletableFuture<Event<Paid>>();
    groups.work(
        name,
        Paid.class,
        TWO.threadFactory(task -> new Thread(task, "Own")),
        delivery -> {
          seen.complete(delivery.event());
          firn.client().append(NewEvent.of("echo-" + name, Thread.currentThread().getName()));
        });
    assertThat(groups.waitFor(name)).isOne();
    assertThat(seen.join().data().amount()).isEqualTo("12.50");
    Event<Payload> echo = firn.client().read("echo-" + name).toList().get(0);
    assertThat(echo.type()).isEqualTo("Own");
    assertThat(echo.causationId()).isEqualTo(seen.join().id().toString());
  }

  @Test
  void longReasonIsCut() {
    declareWithEvent(group);
    groups.work(
        name,
        delivery -> {
          throw new ParkException("a" + "😀".repeat(200));
        });
    assertThat(groups.waitFor(name)).isOne();
    assertThat(status().lastError()).startsWith("a😀").hasSize(256);
  }

  @Test
  void delaysAreOnesThatNodesAccept() {
    assertThat(new RetryAfterException(Duration.ofSeconds(-1)).delay()).isZero();
    declareWithEvent(group);
    groups.work(
        name,
        delivery -> {
          throw new RetryAfterException(ChronoUnit.FOREVER.getDuration());
        });
    assertThat(groups.waitUntilIdle(PATIENCE, name).retrying()).isOne();
  }

  @Test
  void eventThatCannotBeUpcastIsParked() {
    declareWithEvent(group);
    firn.client()
        .definitions()
        .declareUpcaster(
            name,
            "{upcaster: %s, category: %s, steps: [{type: Paid, from: 1, to: 2, jq: error}]}"
                .formatted(name, name),
            "events:category/" + name);
    groups.work(name, TWO, delivery -> {});
    assertThat(groups.waitFor(name)).isOne();
  }

  @Test
  void secondDeliveryOfRunningEventSharesItsOutcome() throws Exception {
    var runs = new AtomicInteger();
    List<Thread> threads = new CopyOnWriteArrayList<>();
    ThreadFactory noting =
        task -> {
          threads.add(new Thread(task));
          return threads.get(threads.size() - 1);
        };
    var pool =
        new HandlerPool<>(
            name,
            EventClasses.of(Payload.class, Codec.detect()),
            TWO.threadFactory(noting),
            any -> {
              runs.incrementAndGet();
              block();
            });
    final Future<?> first = pool.start(batchOfOneEvent(), () -> false);
    entered.await();
    Batch again = batchOfOneEvent();
    final Future<?> second = pool.start(again, () -> false);
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                Stream.of(threads.get(1).getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("join")));
    proceed.countDown();
    first.get();
    second.get();
    assertThat(again.answers()).extracting(Answer::outcome).containsExactly(Outcome.ACK);
    assertThat(runs).hasValue(1);

    pool.start(batchOfOneEvent(), () -> false).get();
    assertThat(runs).hasValue(2);
    pool.close();
  }

  @Test
  void missingGroupFailsTheWorker() {
    try (Worker worker = groups.work(name, TWO, delivery -> {})) {
      assertThatThrownBy(worker.termination()::join).hasCauseInstanceOf(NotFoundException.class);
    }
  }

  @Test
  void failedWorkerWaitsForItsHandler() throws InterruptedException {
    declareWithEvent(group.lease(Duration.ofMillis(600)));
    Worker worker = groups.work(name, TWO, delivery -> block());
    entered.await();
    firn.server().run("group", "delete", name, "--yes");
    await().atMost(PATIENCE).until(worker::isStopping);
    assertThat(worker.termination()).isNotDone();
    proceed.countDown();
    assertThatThrownBy(worker.termination()::join).hasCauseInstanceOf(FirnException.class);
  }

  @Test
  void brokenThreadFactoryFailsTheWorkerAndCostsNoAttempt() {
    declareWithEvent(group);
    ThreadFactory broken =
        task -> {
          throw new IllegalStateException("no threads");
        };
    Worker worker = groups.work(name, WorkOptions.defaults().threadFactory(broken), delivery -> {});
    assertThatThrownBy(worker.termination()::join).hasRootCauseMessage("no threads");
    assertThat(status().state()).isEqualTo(EventStatus.State.PENDING);
  }

  @Test
  void handlerCanCloseItsWorker() {
    declareWithEvent(group);
    var worker = new CompletableFuture<Worker>();
    worker.complete(
        groups.work(name, delivery -> worker.join().close(ChronoUnit.FOREVER.getDuration())));
    worker.join().termination().join();
    assertThat(status().state()).isEqualTo(EventStatus.State.HANDLED);
  }

  @Test
  void handlerThatClosesItsClientLetsOthersFinish() {
    declareWithEvent(group);
    firn.client().append(NewEvent.of(name + "-2", "Close"));
    Firn client = firn.server().clientBuilder().build();
    Worker worker =
        client
            .groups()
            .work(
                name,
                TWO.closeTimeout(Duration.ofDays(1)),
                delivery -> {
                  if (delivery.event().type().equals("Close")) {
                    entered.await();
                    client.close();
                  } else {
                    block();
                  }
                });
    await().atMost(PATIENCE).until(worker::isStopping);
    proceed.countDown();
    worker.termination().join();
    assertThat(status().state()).isEqualTo(EventStatus.State.HANDLED);
  }

  @Test
  void closeGivesUpWithoutAcknowledging() throws InterruptedException {
    declareWithEvent(group);
    var interrupted = new CountDownLatch(1);
    Worker worker =
        groups.work(
            name,
            delivery -> {
              try {
                block();
              } catch (InterruptedException e) {
                interrupted.countDown();
              }
            });
    entered.await();
    assertThat(worker.close(Duration.ofMillis(1))).isFalse();
    interrupted.await();
    worker.termination().join();
    assertThat(status().state()).isEqualTo(EventStatus.State.IN_FLIGHT);
  }

  @Test
  void interruptEndsCloseEvenIfTheHandlerHangs() throws InterruptedException {
    declareWithEvent(group);
    var release = new CompletableFuture<Boolean>();
    Worker worker =
        groups.work(
            name,
            delivery -> {
              entered.countDown();
              release.join();
            });
    entered.await();
    Thread.currentThread().interrupt();
    assertThat(worker.close(ChronoUnit.FOREVER.getDuration())).isFalse();
    assertThat(Thread.interrupted()).isTrue();
    worker.termination().join();
    release.complete(true);
  }

  @Test
  void closingTheClientLetsHandlersFinish() throws InterruptedException {
    declareWithEvent(group);
    Firn client = firn.server().clientBuilder().build();
    Worker worker =
        client
            .groups()
            .work(
                name,
                delivery -> {
                  block();
                  client.head();
                });
    entered.await();
    var closer = new Thread(client::close);
    closer.start();
    await().atMost(PATIENCE).until(worker::isStopping);
    proceed.countDown();
    closer.join();
    assertThat(worker.termination()).isCompleted();
    assertThat(status().state()).isEqualTo(EventStatus.State.HANDLED);
    assertThatIllegalStateException().isThrownBy(() -> client.groups().work(name, delivery -> {}));
  }

  @Test
  void closingOneUsersClientLeavesOtherWorkers() {
    groups.declare(group);
    Worker other = groups.work(name, delivery -> {});
    Firn user = firn.client().withToken("unused");
    Worker own = user.groups().work(name, TWO.closeTimeout(Duration.ZERO), delivery -> {});
    user.close();
    assertThat(own.isStopping()).isTrue();
    assertThat(other.isStopping()).isFalse();
  }

  private void declareWithEvent(Group declaration) {
    groups.declare(declaration);
    firn.client().append(NewEvent.of(stream, new Paid(new BigDecimal("12.50"))));
  }

  private static Batch batchOfOneEvent() {
    Json delivery =
        Json.parse(
            """
            {"token": "t", "attempt": 1, "replay": false, "last_attempt": false, "event": {
              "stream": "a-1", "type": "A", "revision": 0, "position": 1, "schema": 0,
              "id": "11111111-1111-4111-8111-111111111111", "time": "2026-01-01T00:00:00Z",
              "data_base64": "", "metadata_base64": ""}}
            """);
    return new Batch(new Taken(List.of(delivery), PATIENCE, 0, 0), () -> 0);
  }

  private void block() throws InterruptedException {
    entered.countDown();
    proceed.await();
  }

  private EventStatus status() {
    return groups.outstanding(stream, new Revision(0), 1).groups().get(0).events().get(0);
  }
}

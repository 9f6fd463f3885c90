package io.github.firndb.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Revision;
import io.github.firndb.append.NewEvent;
import io.github.firndb.erasure.EraseRequest;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import io.github.firndb.testing.HttpRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that take batches from a real node. A relay shows what they hold. */
class WorkerBatchTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int EVENTS = 40;

  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final String name = "g" + UUID.randomUUID().toString().replace("-", "");
  private final Groups groups = server.client().groups();
  private final List<Delivery<Payload>> handled = new CopyOnWriteArrayList<>();
  private final HttpRelay relay = new HttpRelay(server.url(), this::relay);
  private final Firn client = server.server().clientBuilder().addresses(relay.url()).build();

  private volatile HttpRelay.Filter filter = (request, node) -> node.get();

  /** The streams of the last take, in order. */
  private volatile List<String> taken = List.of();

  WorkerBatchTest() throws IOException {
    groups.declare(
        Group.named(name).category(name).retryMin(Duration.ofMillis(1)).lease(Duration.ofHours(1)));
    server
        .client()
        .append(
            IntStream.range(0, EVENTS)
                .mapToObj(i -> NewEvent.of(name + "-" + i, "A", Json.of("secret")))
                .toList());
  }

  @AfterEach
  void close() {
    client.close();
    relay.close();
  }

  @Test
  void failureAffectsOnlyItsOwnEvent() {
    work(
        WorkOptions.defaults(),
        delivery -> {
          if (delivery.event().stream().endsWith("-20") && delivery.attempt() == 1) {
            throw new IOException("once");
          }
        });
    assertThat(groups.waitFor(name)).isZero();
    assertThat(handled).hasSize(EVENTS + 1);
    assertThat(relay.requests("take")).anyMatch(take -> take.query().contains("prefetch="));
  }

  @Test
  void batchOfOneSendsOneAnswerAtOnce() {
    work(WorkOptions.defaults().batch(1), delivery -> {});
    groups.waitFor(name);
    assertThat(relay.requests("answer")).hasSize(EVENTS);
    assertThat(relay.requests()).noneMatch(request -> request.query().contains("prefetch"));
  }

  @Test
  void slowHandlerHoardsNothing() throws InterruptedException {
    var blocked = new CountDownLatch(1);
    var proceed = new CountDownLatch(1);
    work(
        WorkOptions.defaults(),
        delivery -> {
          if (isInsideBatch(delivery)) {
            blocked.countDown();
            proceed.await();
          }
        });
    blocked.await();
    Worker other = groups.work(name, handled::add);

    await().atMost(PATIENCE).until(() -> count(EventStatus.State.HANDLED) == EVENTS - 1);
    proceed.countDown();
    other.stop();
    groups.waitFor(name);
    assertEachHandledOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopGivesBackWhatHasNotStarted(boolean aborts) throws InterruptedException {
    var blocked = new CountDownLatch(1);
    var proceed = new CountDownLatch(1);
    Worker worker =
        work(
            WorkOptions.defaults(),
            delivery -> {
              if (isInsideBatch(delivery)) {
                blocked.countDown();
                proceed.await();
              }
            });
    blocked.await();
    if (aborts) {
      worker.close(Duration.ZERO);
    } else {
      worker.stop();
      proceed.countDown();
    }
    worker.termination().join();

    int abandoned = aborts ? 1 : 0;
    await().atMost(PATIENCE).until(() -> count(EventStatus.State.IN_FLIGHT) == abandoned);
    assertThat(count(EventStatus.State.HANDLED)).isEqualTo(handled.size() - abandoned);
    assertThat(count(EventStatus.State.PENDING)).isEqualTo(EVENTS - handled.size());
  }

  /** The pause is longer than a delivery stays fresh. The batch is then checked, or released. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eventThatIsErasedWhileBufferedIsNotHandled(boolean checkFails) {
    filter =
        (request, node) ->
            checkFails && request.route().equals("due")
                ? new HttpRelay.Reply(404, "no")
                : node.get();
    var erased = new CompletableFuture<String>();
    work(
        WorkOptions.defaults(),
        delivery -> {
          List<String> batch = taken;
          if (batch.size() > 1 && erased.complete(batch.get(batch.size() - 1))) {
            server.client().erasures().erase(EraseRequest.ofStream(erased.join()));
            Thread.sleep(26);
          }
        });
    groups.waitFor(name);
    assertThat(handled)
        .hasSize(EVENTS - 1)
        .noneMatch(delivery -> delivery.event().stream().equals(erased.join()));
  }

  private Worker work(WorkOptions options, Handler<Payload> handler) {
    return client
        .groups()
        .work(
            name,
            options,
            delivery -> {
              handled.add(delivery);
              handler.handle(delivery);
            });
  }

  /** Returns whether a finished delivery precedes this one in its batch, and another follows. */
  private boolean isInsideBatch(Delivery<Payload> delivery) {
    return taken.size() > 2 && taken.get(1).equals(delivery.event().stream());
  }

  private void assertEachHandledOnce() {
    assertThat(handled).hasSize(EVENTS).allMatch(delivery -> delivery.attempt() == 1);
  }

  private long count(EventStatus.State state) {
    return IntStream.range(0, EVENTS)
        .mapToObj(i -> groups.outstanding(name + "-" + i, new Revision(0), 1))
        .filter(stream -> stream.groups().get(0).events().get(0).state() == state)
        .count();
  }

  private HttpRelay.@Nullable Reply relay(HttpRelay.Request request, Supplier<HttpRelay.Reply> node)
      throws InterruptedException {
    HttpRelay.Reply reply = filter.apply(request, node);
    if (request.route().equals("take") && reply != null && reply.status() == 200) {
      taken =
          Json.parse(reply.body()).get("deliveries").asList().stream()
              .map(delivery -> delivery.get("event").get("stream").asString())
              .toList();
    }
    return reply;
  }
}

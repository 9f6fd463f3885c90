package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.problem;
import static io.github.firndb.internal.http.FakeNode.reply;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.error.ConflictException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.internal.http.FakeNode.Reply;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node's result for an append is its body, so a caller can tell whose result it has got. */
class SharedAppendsTest {
  private static final String NDJSON = "Content-Type: application/x-ndjson";

  @AutoClose private final FakeNode node = new FakeNode();
  private final Session session = node.session();
  private final AtomicInteger numbers = new AtomicInteger();

  @Test
  void loneAppendsUseTheirOwnRoute() {
    serve(SharedAppendsTest::echoLines);
    for (int i = 0; i < 5; i++) {
      assertThat(session.call(append(i))).isEqualTo(body(i));
    }
    assertThat(node.received("appends")).isEmpty();
  }

  @Test
  void slowRequestsHoldUpNobodyAndTokensDoNotMix() throws Exception {
    serve(SharedAppendsTest::echoLines);
    Session even = session.withToken("0");
    Session odd = session.withToken("1");
    occupy(even);
    occupy(odd);
    untilShared(number -> (number % 2 == 0 ? even : odd).call(append(number)));

    for (FakeNode.Request request : node.received("appends")) {
      assertThat(request.body().lines())
          .allMatch(
              line -> Json.parse(line).get("n").asInt() % 2 == Integer.parseInt(request.token()));
      assertThat(request.target()).contains("cluster-id=" + FakeNode.OURS);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 413, 501})
  void refusalCostsNoAttemptAndIsRemembered(int status) throws Exception {
    serve(request -> reply(status, "no"));
    occupy(session);
    untilShared(number -> session.call(append(number).notIdempotent()));

    int refused = node.received("appends").size();
    burst(number -> session.call(append(number)));
    assertThat(node.received("appends")).hasSize(refused);
  }

  @Test
  void lostResponseIsRetriedWithTheSameBody() throws Exception {
    var first = new AtomicBoolean(true);
    serve(request -> first.getAndSet(false) ? FakeNode.DROP : echoLines(request));
    occupy(session);
    untilShared(number -> session.call(append(number)));
  }

  @Test
  void rejectedTokenIsRenewedOnce() throws Exception {
    var issued = new AtomicInteger();
    serve(
        request ->
            request.token().equals("t0") ? problem(401, "unauthenticated") : echoLines(request));
    Session renewing = session.withToken(() -> "t" + issued.getAndIncrement());
    occupy(renewing);
    untilShared(number -> renewing.call(append(number)));
    assertThat(issued).hasValue(2);
  }

  @Test
  void callerThatGivesUpAfterSendingIsUnknownAndLeavesTheOthers() throws Exception {
    var arrived = new CompletableFuture<Integer>();
    var proceed = new CountDownLatch(1);
    serve(
        request -> {
          arrived.complete(Json.parse(request.body().lines().toList().get(0)).get("n").asInt());
          proceed.await();
          return echoLines(request);
        });
    occupy(session);
    Map<Integer, Thread> threads = new ConcurrentHashMap<>();
    var all =
        node.inBackground(
            () -> {
              untilShared(
                  number -> {
                    threads.put(number, Thread.currentThread());
                    try {
                      return session.call(append(number));
                    } catch (UnknownOutcomeException e) {
                      assertThat(Thread.interrupted()).isTrue();
                      assertThat(number).isEqualTo(arrived.join());
                      proceed.countDown();
                      return body(number);
                    }
                  });
              return true;
            });
    requireNonNull(threads.get(arrived.get())).interrupt();
    all.get();
    assertThat(node.requests.stream().flatMap(request -> request.body().lines()))
        .doesNotHaveDuplicates();
  }

  @Test
  void eachLineIsSettledAsItArrives() throws Exception {
    String lines =
        """
        {"index":2,"problem":{"status":409,"kind":"conflict"}}
        {"index":1,"resu
        {"index":9,"result":{}}
        {"index":0,"result":{"n":0}}
        {"index":3,"result":{"n":3}}\
        """;
    node.replies(
        new Reply("HTTP/1.1 200 OK\r\nContent-Length: 999\r\n\r\n" + lines, false).header(NDJSON));
    List<SharedLine> sent = lines(4);
    final Future<Boolean> request = node.inBackground(sending(sent));

    assertThat(sent.get(0).result.get().orElseThrow().json()).isEqualTo(body(0));
    assertThat(Failures.ofResponse("", sent.get(2).result.get().orElseThrow(), true))
        .isInstanceOf(ConflictException.class);
    assertThat(sent.get(1).result).isNotDone();
    for (var socket : node.connections) {
      socket.close();
    }
    request.get();
    for (SharedLine lost : List.of(sent.get(1), sent.get(3))) {
      assertThatThrownBy(lost::response).isInstanceOf(IOException.class);
      assertThat(lost.withdraw()).as("was sent").isTrue();
    }
  }

  @Test
  void withdrawnLineIsNeverSent() throws Exception {
    serve(SharedAppendsTest::echoLines);
    List<SharedLine> lines = lines(3);
    assertThat(lines.get(1).withdraw()).as("was sent").isFalse();
    sending(lines).call();

    FakeNode.Request request = node.received("appends").get(0);
    assertThat(request.body()).isEqualTo("{\"n\":0}\n{\"n\":2}\n");
    assertThat(request.target()).contains("timeout=3000ms");
    assertThat(lines.get(2).result.get().orElseThrow().json()).isEqualTo(body(2));
  }

  @Test
  void linesWithoutConnectionAreNotSent() throws Exception {
    List<SharedLine> lines = lines(2);
    session.close();
    sending(lines).call();
    for (SharedLine line : lines) {
      assertThat(catchThrowable(line::response)).isInstanceOf(CancellationException.class);
      assertThat(line.withdraw()).as("was sent").isFalse();
    }
  }

  @Test
  void requestsStayWithinTheirLimits() throws Exception {
    serve(SharedAppendsTest::echoLines);
    occupy(session);
    untilShared(
        number -> {
          String text = "x".repeat(number % 8 == 0 ? 70_000 : 60_000);
          Json large = body(number).toBuilder().put("text", text).build();
          assertThat(session.call(Call.append(large).patience(PATIENT))).isEqualTo(large);
          return body(number);
        });
    for (FakeNode.Request request : node.received("appends")) {
      assertThat(request.body().length()).isLessThanOrEqualTo(512 << 10);
      assertThat(request.body().lines()).allMatch(line -> line.length() <= 64 << 10);
    }
  }

  /** Never answers an append with a negative number. */
  private void serve(FakeNode.Handler shared) {
    node.handle(
        request -> {
          if (request.route().equals("appends")) {
            return shared.answer(request);
          }
          return request.body().contains("-") ? FakeNode.SILENCE : reply(200, request.body());
        });
  }

  /** Leaves two requests in flight, so that the next appends gather. */
  private void occupy(Session caller) {
    for (int i = 0; i < 2; i++) {
      Json body = body(-numbers.incrementAndGet());
      var _ = node.inBackground(() -> caller.call(Call.append(body).patience(PATIENT)));
      eventually(
          () ->
              assertThat(node.received("append"))
                  .anyMatch(request -> request.body().equals(body.toString())));
    }
  }

  /** On a busy machine, the threads of a burst may come too far apart to gather. */
  private void untilShared(IntFunction<Json> append) throws Exception {
    while (node.received("appends").isEmpty()) {
      burst(append);
    }
  }

  private void burst(IntFunction<Json> append) throws Exception {
    var start = new CountDownLatch(1);
    List<Future<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      int number = numbers.incrementAndGet();
      calls.add(
          node.inBackground(
              () -> {
                start.await();
                return append.apply(number).equals(body(number));
              }));
    }
    start.countDown();
    for (Future<Boolean> call : calls) {
      assertThat(call.get()).as("got its own result").isTrue();
    }
  }

  private Callable<Boolean> sending(List<SharedLine> lines) {
    var route = new SharedAppends.Route(node.url(), null, null);
    return () -> {
      new SharedRequest(session.transport.connections, route, lines).send(() -> {});
      return true;
    };
  }

  private static List<SharedLine> lines(int count) {
    long end = System.nanoTime() + PATIENT.toNanos();
    return IntStream.range(0, count)
        .mapToObj(i -> new SharedLine(body(i).toBytes(), (i + 1) * Nanos.SECOND, end))
        .toList();
  }

  /** Answers in reverse order. */
  private static Reply echoLines(FakeNode.Request request) {
    List<String> lines = request.body().lines().toList();
    var text = new StringBuilder();
    for (int i = lines.size() - 1; i >= 0; i--) {
      text.append("{\"index\":%s,\"result\":%s}\n".formatted(i, lines.get(i)));
    }
    return reply(200, text.toString()).header(NDJSON);
  }

  private static Call append(int number) {
    return Call.append(body(number)).patience(PATIENT);
  }

  private static Json body(int number) {
    return Json.of(Map.of("n", number));
  }
}

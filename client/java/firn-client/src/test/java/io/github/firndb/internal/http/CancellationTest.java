package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.SILENCE;
import static io.github.firndb.internal.http.FakeNode.STALL;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CancellationTest {
  @AutoClose private final FakeNode node = new FakeNode();
  private final Session session = node.session();

  @ParameterizedTest
  @CsvSource({
    "interrupt,false",
    "interrupt,true",
    "cancel,false",
    "cancel,true",
    "close,false",
    "close,true"
  })
  void abortedChangeIsUnknown(String how, boolean inBody) throws Exception {
    node.replies(inBody ? STALL : SILENCE);
    assertThat(abort(HEAD, how)).isInstanceOf(CancellationException.class);
    assertThat(abort(APPEND, how)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void changeAbortedBetweenAttemptsIsUnknown() {
    Session own = session.cancellable();
    node.handle(
        first -> {
          node.handleAll(
              check -> {
                own.cancel();
                return SILENCE;
              });
          return DROP;
        });
    assertThatThrownBy(() -> own.call(APPEND)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void changeAbortedBeforeItIsSentIsCancelled() {
    Session own = session.cancellable();
    node.handleAll(
        check -> {
          own.cancel();
          return SILENCE;
        });
    assertThatThrownBy(() -> own.call(APPEND)).isInstanceOf(CancellationException.class);
    Thread.currentThread().interrupt();
    Throwable thrown = catchThrowable(() -> session.call(APPEND));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(CancellationException.class);
    assertThat(node.received("append")).isEmpty();
  }

  @Test
  void closeLetsShortRequestFinishAndLeavesOnlyDaemons() {
    node.handle(
        request -> {
          session.close();
          return OK;
        });
    assertThat(session.call(APPEND).has("position")).isTrue();
    assertThatThrownBy(() -> session.call(APPEND))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().equals("firn-watchdog"))
        .allMatch(Thread::isDaemon);
  }

  @Test
  void changeThatIsLostWhileClosingIsUnknown() {
    node.handle(
        request -> {
          session.close();
          return DROP;
        });
    assertThatThrownBy(() -> session.call(APPEND)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void closingStreamEndsItsReaderAndConnection() throws Exception {
    node.replies(STALL.header("Content-Type: text/event-stream"));
    EventStream stream = session.stream(HEAD);
    var reader = node.inBackground(stream::next);
    eventually(() -> assertThat(node.received("head")).isNotEmpty());
    stream.close();
    assertThatThrownBy(reader::get).hasCauseInstanceOf(CancellationException.class);
    eventually(() -> assertThat(node.connections).isEmpty());
  }

  @Test
  void childClosesWithItsParentButNotTheReverse() {
    node.replies(OK);
    Session first = session.withToken("first");
    Session second = session.withToken("second");
    first.onClose(() -> first.call(HEAD));
    second.onClose(() -> second.call(HEAD));
    session.onClose(() -> session.call(APPEND)).close();
    first.close();
    session.call(HEAD);
    session.close();
    second.close();
    assertThat(node.received("head"))
        .extracting(FakeNode.Request::token)
        .containsExactly("first", "", "second");
    assertThat(node.received("append")).isEmpty();
    assertThatThrownBy(() -> session.withToken("late").call(HEAD))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void parentDoesNotRetainChildren() {
    node.replies(OK);
    var child = useChild();
    eventually(
        () -> {
          System.gc();
          assertThat(child.get()).isNull();
        });
  }

  @Test
  void fullQueueHoldsUpOnlyItsRoute() throws Exception {
    var release = new CountDownLatch(1);
    node.handle(
        request -> {
          if (request.target().contains("slow")) {
            release.await();
          }
          return OK;
        });
    session.call(HEAD);
    final var calls =
        IntStream.range(0, Turns.IN_FLIGHT_MAX + 5)
            .mapToObj(i -> node.inBackground(() -> session.call(APPEND.param("slow", true))))
            .toList();
    eventually(() -> assertThat(node.received("append")).hasSize(Turns.IN_FLIGHT_MAX));
    assertThatThrownBy(() -> session.call(APPEND.timeout(Duration.ofMillis(10))))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("too many calls");
    session.call(HEAD);
    session.call(APPEND.waits(PATIENT));
    release.countDown();
    for (var call : calls) {
      call.get();
    }
  }

  @Test
  void cancelledWaiterKeepsNoTurn() {
    var turns = new Turns();
    var cancellation = new Cancellation(null);
    for (int i = 0; i < Turns.IN_FLIGHT_MAX; i++) {
      assertThat(turns.acquire(cancellation, 0)).isTrue();
    }
    cancellation.cancel("stop");
    assertThatThrownBy(() -> turns.acquire(cancellation, Nanos.FOREVER))
        .isInstanceOf(CancellationException.class);
    turns.release();
    assertThat(turns.acquire(new Cancellation(null), 0)).isTrue();
    assertThat(turns.acquire(new Cancellation(null), 0)).isFalse();
  }

  private WeakReference<Cancellation> useChild() {
    Session child = session.withToken("child");
    child.cancellable().call(HEAD);
    child.onClose(() -> {}).close();
    return new WeakReference<>(child.cancellation);
  }

  private Throwable abort(Call call, String how) throws Exception {
    Session own = how.equals("interrupt") ? node.session() : node.session().cancellable();
    var thread = new CompletableFuture<Thread>();
    final Future<Throwable> result =
        node.inBackground(
            () -> {
              thread.complete(Thread.currentThread());
              Throwable thrown = catchThrowable(() -> own.call(call));
              assertThat(Thread.interrupted()).isEqualTo(how.equals("interrupt"));
              return requireNonNull(thrown);
            });
    eventually(() -> assertThat(node.received(call.path)).isNotEmpty());
    switch (how) {
      case "interrupt" -> thread.get().interrupt();
      case "cancel" -> own.cancel();
      default -> own.close();
    }
    eventually(() -> assertThat(node.connections).isEmpty());
    return result.get();
  }
}

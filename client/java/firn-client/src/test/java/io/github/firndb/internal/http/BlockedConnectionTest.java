package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The peer of these tests is a listener that reads nothing. */
class BlockedConnectionTest {
  private static final int LARGE = 32 << 20; // more than the sockets' buffers hold

  @AutoClose
  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  private final AtomicBoolean sent = new AtomicBoolean();

  BlockedConnectionTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({"https,0", "http,0", "http," + LARGE}) // a handshake, a read and a write
  void interruptEndsTheWait(String scheme, int bytes) throws Exception {
    for (Thread.Builder kind : List.of(Thread.ofPlatform(), Thread.ofVirtual())) {
      var call = new FutureTask<>(() -> send(scheme, bytes, Nanos.FOREVER));
      Thread thread = kind.start(call);
      try (Socket peer = listener.accept()) {
        eventually(() -> assertThat(peer.getInputStream().available()).isPositive());
        thread.interrupt();
        assertThatThrownBy(call::get).hasCauseInstanceOf(CancellationException.class);
        assertThat(sent.get()).isEqualTo(scheme.equals("http"));
      }
    }
  }

  /** Linux drops the packets for a listener whose backlog is full. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void interruptEndsConnecting() throws Exception {
    try (var _ = new Socket(listener.getInetAddress(), listener.getLocalPort());
        var _ = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
      for (Thread.Builder kind : List.of(Thread.ofPlatform(), Thread.ofVirtual())) {
        var call = new FutureTask<>(() -> send("http", 0, Nanos.FOREVER));
        Thread thread = kind.start(call);
        eventually(
            () ->
                assertThat(thread.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("connect")));
        thread.interrupt();
        assertThatThrownBy(call::get).hasCauseInstanceOf(CancellationException.class);
      }
    }
    assertThat(sent).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"https,0", "http," + LARGE})
  void deadlineEndsTheWait(String scheme, int bytes) {
    assertThatThrownBy(() -> send(scheme, bytes, 200 * Nanos.MILLISECOND))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void readsResponseThatArrivesInTheMiddleOfTheRequest(int bytesRead) throws Exception {
    var call = new FutureTask<>(() -> send("http", LARGE, PATIENT.toNanos()));
    Thread.startVirtualThread(call);
    try (Socket peer = listener.accept()) {
      peer.getInputStream().skipNBytes(bytesRead);
      peer.getOutputStream().write(FakeNode.problem(429, "busy").text().getBytes(UTF_8));
      assertThat(call.get()).isEqualTo(429);
      // The connection is closed, because the rest would pass for the next request.
      assertThatThrownBy(() -> peer.getInputStream().skipNBytes(LARGE))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void heldRequestsOfVirtualThreadsDoNotWaitForEachOther() throws Exception {
    int count = 300;
    var allArrived = new CountDownLatch(count);
    try (var node = new FakeNode();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      node.handle(
          request -> {
            allArrived.countDown();
            allArrived.await();
            return OK;
          });
      Session session = node.session();
      var calls =
          Stream.generate(() -> threads.submit(() -> session.call(FakeNode.HEAD.waits(PATIENT))));
      for (var call : calls.limit(count).toList()) {
        call.get();
      }
      assertThat(node.received("head")).hasSize(count);
    }
  }

  private int send(String scheme, int bytes, long nanos) throws IOException {
    String url = scheme + "://127.0.0.1:" + listener.getLocalPort();
    var connections = new Connections(new Dialer(FakeNode.settings(url)));
    var request = new Request("POST", "/v1/append").body("application/json", new byte[bytes]);
    var cancellation = new Cancellation(null);
    long end = System.nanoTime() + nanos;
    Connection connection = connections.acquire(url, end, cancellation);
    sent.set(true);
    try (ResponseBody body = connection.send(request, end, cancellation)) {
      body.readAll(end, cancellation);
      return body.head.status();
    }
  }
}

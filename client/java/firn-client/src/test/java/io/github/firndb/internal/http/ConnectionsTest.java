package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.SILENCE;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.codec.Codec;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionsTest {
  @AutoClose private final FakeNode node = new FakeNode();

  @Test
  void namesTheProxyThatWantsCredentials() {
    node.handleAll(request -> reply(407, "").header("Proxy-Authenticate: Basic realm=\"x\""));
    var settings =
        new Settings(
            List.of("https://firn.invalid"), null, null, true, PATIENT, Codec.detect(), null);
    Session session = node.session(settings, TokenSource.none());
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(node.address()));
    try {
      for (Session caller : List.of(session, session.cancellable())) {
        eventually(
            () ->
                assertThatThrownBy(() -> caller.call(APPEND.timeout(Duration.ofMillis(100))))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContainingAll("proxy", "407"));
      }
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void sendsTheWholeUrlToProxy() {
    node.replies(OK);
    var settings =
        new Settings(
            List.of("http://firn.invalid:81"), null, null, true, PATIENT, Codec.detect(), null);
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(node.address()));
    try {
      node.session(settings, TokenSource.none()).call(HEAD);
    } finally {
      ProxySelector.setDefault(before);
    }
    FakeNode.Request request = node.received("head").get(0);
    assertThat(request.target()).startsWith("http://firn.invalid:81/v1/head?");
    assertThat(request.headers()).containsEntry("host", "firn.invalid:81");
  }

  /** A balancer that has restarted resets its old connections, or drops their packets. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgottenConnectionsCostOneAttempt(boolean dropsPackets) throws Exception {
    Session session = node.session();
    var allArrived = new CountDownLatch(20);
    node.handle(
        request -> {
          allArrived.countDown();
          allArrived.await();
          return OK;
        });
    var calls = Stream.generate(() -> node.inBackground(() -> session.call(HEAD))).limit(20);
    for (var call : calls.toList()) {
      call.get();
    }
    List<Integer> forgotten = node.requests.stream().map(FakeNode.Request::port).toList();
    node.requests.clear();
    FakeNode.Reply dead = dropsPackets ? SILENCE : DROP;
    node.handleAll(request -> forgotten.contains(request.port()) ? dead : OK);

    session.call(APPEND.patience(Duration.ofMillis(1)));
    assertThat(node.requests)
        .filteredOn(each -> forgotten.contains(each.port()))
        .hasSizeLessThan(2);
  }

  @Test
  void triesEachAddressOfHostName() throws IOException {
    node.replies(OK);
    try (var refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      assertThat(ask(connectionsTo(refusing.getLocalSocketAddress()), Nanos.FOREVER))
          .isEqualTo(200);
    }
  }

  /** Linux drops the packets for a listener whose backlog is full. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void addressThatDropsPacketsLeavesTimeForTheNext() throws IOException {
    node.replies(OK);
    try (var full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var first = new Socket(full.getInetAddress(), full.getLocalPort());
        var second = new Socket(full.getInetAddress(), full.getLocalPort())) {
      assertThat(List.of(first, second)).allMatch(Socket::isConnected);
      eventually(
          () ->
              assertThatNoException()
                  .isThrownBy(
                      () -> ask(connectionsTo(full.getLocalSocketAddress()), Nanos.SECOND)));
    }
  }

  @Test
  void addressThatHasFailedComesLast() throws IOException {
    node.replies(OK);
    try (var broken = new FakeNode()) {
      Connections connections = connectionsTo(broken.address());
      assertThatThrownBy(() -> ask(connections, Nanos.FOREVER)).isInstanceOf(IOException.class);
      assertThat(ask(connections, Nanos.FOREVER)).isEqualTo(200);
    }
  }

  @Test
  void readsEachKindOfBodyAndKeepsOnlyUsableConnections() {
    String chunked =
        """
        HTTP/1.1 103 Early Hints

        HTTP/1.1 200 OK
        transfer-encoding: chunked

        4
        {"po
        A;x=y
        sition":7}
        0
        Trailer: 1

        """
            .replace("\n", "\r\n");
    node.replies(
        new FakeNode.Reply(chunked, false),
        new FakeNode.Reply(OK.text() + reply(200, "{\"position\":0}").text(), false),
        OK.header("Connection: Close"),
        new FakeNode.Reply("HTTP/1.0 200 OK\r\n\r\n{\"position\":7}", true));
    Session session = node.session();
    for (int i = 0; i < 4; i++) {
      assertThat(session.call(HEAD)).hasToString("{\"position\":7}");
    }
    List<Integer> ports = node.received("head").stream().map(FakeNode.Request::port).toList();
    assertThat(ports).hasSize(4);
    assertThat(ports.subList(1, 4)).doesNotHaveDuplicates();
  }

  @Test
  void reusesConnectionUntilThePeerClosesIt() throws Exception {
    node.replies(OK, new FakeNode.Reply(OK.text(), true), OK);
    Connections connections = connectionsTo(node.address());
    ask(connections, Nanos.FOREVER);
    ask(connections, Nanos.FOREVER);
    eventually(() -> assertThat(node.connections).isEmpty());
    Thread.sleep(10); // A connection that was just used is not probed.

    assertThat(ask(connections, Nanos.FOREVER)).isEqualTo(200);
    assertThat(node.requests.get(1).port()).isEqualTo(node.requests.get(0).port());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SSH-2.0\r\n\r\n",
        "HTTP/1.1 -1 X\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n{}",
        "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n{}",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"
      })
  void malformedResponseLeavesChangeUnknown(String text) {
    node.replies(new FakeNode.Reply(text, true));
    assertThatThrownBy(() -> node.session().call(APPEND.notIdempotent()))
        .isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void refusesLineBreakInHeader() {
    node.replies(OK);
    assertThatThrownBy(() -> node.session().call(APPEND.key("a\r\nX: y")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(node.received("append")).isEmpty();
  }

  /** Returns connections for which every host has this address, and then that of the node. */
  private Connections connectionsTo(SocketAddress first) {
    List<InetSocketAddress> addresses = List.of((InetSocketAddress) first, node.address());
    return new Connections(new Dialer(FakeNode.settings(node.url()), (host, port) -> addresses));
  }

  private static int ask(Connections connections, long nanos) throws IOException {
    long end = System.nanoTime() + nanos;
    var cancellation = new Cancellation(null);
    try (ResponseBody body =
        connections
            .acquire("http://firn.invalid", end, cancellation)
            .send(new Request("GET", "/v1/head"), end, cancellation)) {
      body.readAll(end, cancellation);
      return body.head.status();
    }
  }
}

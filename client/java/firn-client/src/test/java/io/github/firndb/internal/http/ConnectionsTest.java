package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.SILENCE;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.codec.Codec;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
  @AutoClose private final FakeNode node = new FakeNode();

  @Test
  void namesTheProxyThatWantsCredentials() {
    node.handleAll(request -> reply(407, "").header("Proxy-Authenticate: Basic realm=\"x\""));
    var proxy =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), URI.create(node.url()).getPort());
    var settings =
        new Settings(
            List.of("https://firn.invalid"), null, null, true, PATIENT, Codec.detect(), null);
    Session session = node.session(settings, TokenSource.none());
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(proxy));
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
  void outlivesTheThreadOfItsHttpClient() throws InterruptedException {
    node.replies(SILENCE, OK);
    Set<Thread> others = Thread.getAllStackTraces().keySet();
    Session session = node.session();
    Thread selector =
        Thread.getAllStackTraces().keySet().stream()
            .filter(
                thread -> !others.contains(thread) && thread.getName().endsWith("SelectorManager"))
            .findFirst()
            .orElseThrow();
    final var unlimited =
        node.inBackground(() -> session.call(APPEND.longRunning().notIdempotent()));
    eventually(() -> assertThat(node.received("append")).hasSize(1));

    selector.interrupt(); // ends it, as an OutOfMemoryError does
    selector.join();

    assertThatThrownBy(unlimited::get).hasCauseInstanceOf(UnknownOutcomeException.class);
    assertThat(session.call(HEAD).get("position").asLong()).isEqualTo(7);
  }
}

package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.SILENCE;
import static io.github.firndb.internal.http.FakeNode.STALL;
import static io.github.firndb.internal.http.FakeNode.events;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.problem;
import static io.github.firndb.internal.http.FakeNode.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.error.ConflictException;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.ForbiddenException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.TimedOutException;
import io.github.firndb.error.TooLargeException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.error.UnsupportedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetryTest {
  private static final Duration BRIEF = Duration.ofMillis(100);

  @AutoClose private final FakeNode node = new FakeNode();
  private final Session session = node.session();

  @ParameterizedTest
  @ValueSource(strings = {"forbidden", "invalid", "too-large", "unauthenticated", "novel"})
  void rejectionAfterLostResponseIsUnknown(String kind) {
    for (var lost :
        List.of(
            DROP,
            reply(200, "{\"writes\":["),
            reply(408, ""),
            reply(502, "<h1>"),
            new FakeNode.Reply(STALL.text(), true),
            problem(504, "unknown"))) {
      node.replies(lost, problem(400, kind));
      assertThatThrownBy(() -> session.call(APPEND))
          .isInstanceOf(UnknownOutcomeException.class)
          .hasMessageContaining(kind);
    }
  }

  @Test
  void conflictAfterLostResponseIsConclusive() {
    node.replies(DROP, problem(409, "conflict"));
    assertThatThrownBy(() -> session.call(APPEND)).isInstanceOf(ConflictException.class);
  }

  @Test
  void rejectionAfterSafeFailureIsCertain() {
    node.replies(problem(503, "busy"), problem(403, "forbidden"));
    assertThatThrownBy(() -> session.call(APPEND)).isInstanceOf(ForbiddenException.class);
  }

  @Test
  void persistentChangeStaysUncertainAcrossTimeouts() {
    node.replies(DROP, problem(403, "forbidden"));
    assertThatThrownBy(() -> session.persist(APPEND.timeout(Duration.ZERO)))
        .isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void changeThatIsNotIdempotentIsSentOnce() {
    node.replies(DROP, OK);
    assertThatThrownBy(() -> session.persist(APPEND.notIdempotent()))
        .isInstanceOf(UnknownOutcomeException.class);
    assertThat(node.received("append")).hasSize(1);
  }

  @Test
  void failingProxyLeavesOnlyChangesUnknown() {
    node.replies(reply(502, "Bad Gateway"));
    eventually(
        () ->
            assertThatThrownBy(() -> session.call(APPEND.timeout(BRIEF)))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("Bad Gateway"));
    assertThatThrownBy(() -> session.call(HEAD.timeout(BRIEF)))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void changeThatWasNeverSentIsUnavailable() throws IOException {
    try (var unused = new Socket()) {
      unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      var exchange =
          new Exchange(
              session,
              "http://127.0.0.1:" + unused.getLocalPort(),
              APPEND,
              null,
              Nanos.SECOND,
              null);
      assertThatThrownBy(exchange::result).isInstanceOf(UnavailableException.class);
      assertThat(exchange.mayHaveChanged()).isFalse();
    }
  }

  @Test
  void finalErrorIsNotRetried() {
    node.replies(reply(503, "{\"kind\":\"timeout\",\"retry\":\"safe\",\"final\":true}"), OK);
    assertThatThrownBy(() -> session.persist(HEAD)).isInstanceOf(TimedOutException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void timeoutCoversHeadAndBodyAndClosesTheConnection(boolean cancellable) {
    node.replies(SILENCE, STALL, OK.header("Connection: close"));
    (cancellable ? session.cancellable() : session).call(APPEND.patience(Duration.ofMillis(1)));
    eventually(() -> assertThat(node.connections).isEmpty());
  }

  @Test
  void survivesConnectionsThatTheNodeHasClosed() {
    node.replies(new FakeNode.Reply(OK.text(), true));
    for (int i = 0; i < 5; i++) {
      assertThat(session.call(APPEND).has("position")).isTrue();
    }
  }

  @Test
  void followsNoRedirect() {
    node.replies(reply(307, "").header("Location: " + node.url() + "/v1/elsewhere"), OK);
    assertThatThrownBy(() -> session.call(APPEND))
        .isInstanceOf(UnsupportedException.class)
        .hasMessageContaining("redirect");
  }

  @ParameterizedTest
  @CsvSource({
    "401,unauthenticated",
    "403,forbidden",
    "413,too-large",
    "404,unsupported",
    "200,unsupported"
  })
  void classifiesPagesOfProxies(int status, String kind) {
    node.handleAll(request -> reply(status, "<html>"));
    assertThatThrownBy(() -> session.call(HEAD))
        .isInstanceOfSatisfying(FirnException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void pageOfProxyAfterChangeIsUnknown() {
    node.replies(reply(200, "<html>"), reply(400, "{\"kind\":\"invalid\"}"));
    assertThatThrownBy(() -> session.call(APPEND)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void resultThatIsTooDeepIsNotRetried() {
    node.replies(reply(200, "{\"state\":" + "[".repeat(5000) + "]".repeat(5000) + "}"));
    assertThatThrownBy(() -> session.persist(HEAD)).isInstanceOf(TooLargeException.class);
    assertThatThrownBy(() -> session.call(APPEND)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void longRunningCallHasNoTimeLimit() {
    node.replies(OK);
    session.call(APPEND.longRunning().timeout(Duration.ofSeconds(Long.MAX_VALUE)));
    assertThat(node.received("append").get(0).target()).doesNotContain("timeout");
  }

  @Test
  void streamReconnectsUntilFinalError() {
    node.replies(
        events(": hi\n\ndata: {\"n\":\r\ndata: 1}\r\n\r\ndata: {\"cut"),
        events("data: {\"n\":2}\n\ndata: {\"error\":{\"kind\":\"busy\"}}\n\n"),
        events("event: failure\ndata: {\"error\":{\"kind\":\"invalid\"}}\n\n"));
    try (var stream = session.stream(HEAD)) {
      assertThat(stream.next()).hasToString("{\"n\":1}");
      assertThat(stream.next()).hasToString("{\"n\":2}");
      assertThatThrownBy(stream::next).isInstanceOf(InvalidException.class);
    }
  }

  @Test
  void followsTheJvmsProxySettingsExceptOnLoopback() {
    var proxy = InetSocketAddress.createUnresolved("proxy.invalid", 3128);
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(ProxySelector.of(proxy));
    try { // selecting sends nothing
      assertThat(Proxies.select(URI.create("http://firn.invalid"))).isEqualTo(proxy);
      for (String host : List.of("localhost", "127.0.0.2", "[::1]")) {
        assertThat(Proxies.select(URI.create("http://" + host))).isNull();
      }
    } finally {
      ProxySelector.setDefault(before);
    }
  }
}

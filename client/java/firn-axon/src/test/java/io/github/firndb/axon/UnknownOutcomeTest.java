package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.logOf;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.firndb.Firn;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Appends through a proxy that loses the node's answer. */
class UnknownOutcomeTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final String prefix = newPrefix();
  private final FirnEventStorageEngine direct =
      new FirnEventStorageEngine(server.client(), CONVERTER, prefix);
  private final AtomicBoolean lost = new AtomicBoolean();

  @Test
  void retryDoesNotConflictWithItsOwnEvents() {
    List<String> log = logOf(() -> assertDoesNotThrow(() -> appendAndLoseTheAnswer(() -> {})));

    assertThat(lost).isTrue();
    assertThat(log).noneMatch(line -> line.startsWith("WARNING"));
    assertThat(source(direct, account(1)).events()).hasSize(1);
  }

  @Test
  void unknownOutcomeIsNoRejection() {
    Thread caller = Thread.currentThread();
    assertThatThrownBy(() -> appendAndLoseTheAnswer(caller::interrupt))
        .hasCauseInstanceOf(UnknownOutcomeException.class);

    assertThat(source(direct, account(1)).events()).hasSize(1);
  }

  private void appendAndLoseTheAnswer(Runnable onLoss) throws IOException {
    var proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (HttpClient http = HttpClient.newHttpClient();
        Firn firn =
            server
                .server()
                .clientBuilder()
                .addresses("http://localhost:" + proxy.getAddress().getPort())
                .build()) {
      proxy.createContext("/", exchange -> forward(http, exchange, onLoss));
      proxy.start();
      var engine = new FirnEventStorageEngine(firn, CONVERTER, prefix);
      append(engine, source(direct, account(1)).unchanged(), newEvent("a", account(1)));
    } finally {
      Thread.interrupted();
      proxy.stop(0);
    }
  }

  private void forward(HttpClient http, HttpExchange exchange, Runnable onLoss) throws IOException {
    try (exchange) {
      var body = HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes());
      var request =
          HttpRequest.newBuilder(URI.create(server.url() + exchange.getRequestURI()))
              .header("Content-Type", "application/json")
              .method(exchange.getRequestMethod(), body)
              .build();
      var response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
      if (request.uri().getPath().equals("/v1/append") && !lost.getAndSet(true)) {
        onLoss.run();
        return;
      }
      // The client must not discover a way round the proxy.
      String node = request.uri().getAuthority();
      String proxy = "localhost:" + exchange.getLocalAddress().getPort();
      byte[] answer = response.body().replace(node, proxy).getBytes(UTF_8);
      exchange.getResponseHeaders().putAll(response.headers().map());
      exchange.getResponseHeaders().remove("Transfer-Encoding");
      exchange.sendResponseHeaders(response.statusCode(), answer.length);
      exchange.getResponseBody().write(answer);
    }
  }
}

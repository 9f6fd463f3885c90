package io.github.firndb.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.firndb.Firn;
import io.github.firndb.error.OtherHistoryException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SupervisedWorkerTest {
  @Test
  void doesNotRestartOnAnotherStore() throws IOException {
    var node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext("/v1/groups", SupervisedWorkerTest::answerOtherHistory);
    node.start();
    String address = "http://localhost:" + node.getAddress().getPort();
    var starts = new AtomicInteger();
    try (Firn firn = Firn.builder().ignoreEnvironment().addresses(address).build()) {
      SupervisedWorker worker =
          SupervisedWorker.start(
              () -> {
                starts.incrementAndGet();
                return firn.groups().work("billing", delivery -> {});
              });
      try {
        await().atMost(Duration.ofMinutes(1)).until(() -> worker.failure() != null);
        await()
            .during(Duration.ofSeconds(2))
            .atMost(Duration.ofMinutes(1))
            .failFast(() -> starts.get() > 1)
            .until(() -> starts.get() == 1);
        assertThat(worker.failure()).isInstanceOf(OtherHistoryException.class);
      } finally {
        worker.stop();
      }
    } finally {
      node.stop(0);
    }
  }

  private static void answerOtherHistory(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] problem = "{\"kind\":\"other-history\",\"retry\":\"no\"}".getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
      exchange.sendResponseHeaders(409, problem.length);
      exchange.getResponseBody().write(problem);
    }
  }
}

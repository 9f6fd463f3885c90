package io.github.firndb.decide;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.firndb.Firn;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/**
 * Forwards a client's requests to a test server, notes their routes, and can change the answers.
 */
final class Relay implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

  final List<String> routes = new CopyOnWriteArrayList<>();
  final Firn client;
  private final HttpServer listener;

  Relay(FirnServer server, BiFunction<String, Json, Json> changeAnswer) throws IOException {
    listener = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    listener.createContext("/", exchange -> forward(exchange, server.url(), changeAnswer));
    listener.start();
    client =
        server
            .clientBuilder()
            .addresses("http://127.0.0.1:" + listener.getAddress().getPort())
            .build();
  }

  private void forward(
      HttpExchange exchange, String url, BiFunction<String, Json, Json> changeAnswer)
      throws IOException {
    try (exchange) {
      var body = HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes());
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url + exchange.getRequestURI()))
              .method(exchange.getRequestMethod(), body)
              .header("Content-Type", "application/json")
              .build();
      HttpResponse<byte[]> response =
          HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join();
      String route = exchange.getRequestURI().getPath().substring("/v1/".length());
      if (!route.equals("cluster")) {
        routes.add(route);
      }
      byte[] answer = changeAnswer.apply(route, Json.parse(response.body())).toBytes();
      response.headers().map().forEach(exchange.getResponseHeaders()::put);
      exchange.getResponseHeaders().remove("Transfer-Encoding");
      exchange.sendResponseHeaders(response.statusCode(), answer.length);
      exchange.getResponseBody().write(answer);
    }
  }

  @Override
  public void close() {
    client.close();
    listener.stop(0);
  }
}

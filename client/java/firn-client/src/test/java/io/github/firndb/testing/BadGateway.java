package io.github.firndb.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.firndb.Firn;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy that passes on reads, and answers each POST as if the node's response were lost. */
public final class BadGateway implements AutoCloseable {
  private final HttpClient http =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
  private final HttpServer proxy =
      HttpServer.create(new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0), 0);
  private final List<Json> posted = new CopyOnWriteArrayList<>();
  private final URI node;
  private final Firn client;

  /** Starts the proxy. It rejects the POST after {@code losses} lost ones, to end the retries. */
  public BadGateway(FirnServer server, int losses) throws IOException {
    node = URI.create(server.url());
    client = server.clientBuilder().addresses("http://" + address()).build();
    proxy.createContext(
        "/",
        exchange -> {
          try (exchange) {
            if (exchange.getRequestMethod().equals("POST")) {
              posted.add(Json.parse(exchange.getRequestBody().readAllBytes()));
              exchange.sendResponseHeaders(posted.size() <= losses ? 502 : 403, -1);
            } else {
              forward(exchange);
            }
          }
        });
    proxy.start();
  }

  /** Returns a client that knows only the proxy. */
  public Firn client() {
    return client;
  }

  /** Returns the bodies of the POST requests. */
  public List<Json> posted() {
    return posted;
  }

  private String address() {
    return "127.0.0.1:" + proxy.getAddress().getPort();
  }

  private void forward(HttpExchange exchange) throws IOException {
    var request = HttpRequest.newBuilder(node.resolve(exchange.getRequestURI())).build();
    var response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    response.headers().map().forEach(exchange.getResponseHeaders()::put);
    exchange.getResponseHeaders().remove("Transfer-Encoding");
    byte[] body = response.body().replace(node.getAuthority(), address()).getBytes(UTF_8);
    exchange.sendResponseHeaders(response.statusCode(), body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    client.close();
    proxy.stop(0);
  }
}

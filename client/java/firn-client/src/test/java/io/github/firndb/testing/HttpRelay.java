package io.github.firndb.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A proxy on loopback that hides the nodes' addresses, notes each request, and can interfere. */
public final class HttpRelay implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer listener =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200);
  private final String node;

  /** A request. Its route is the last segment of its path. */
  public record Request(String route, String query, String body) {}

  /** A response. */
  public record Reply(int status, String body) {}

  /** Stands between the client and the node. */
  public interface Filter {
    /** Returns null to close the client's connection instead. */
    @Nullable Reply apply(Request request, Supplier<Reply> node) throws InterruptedException;
  }

  /** Starts the proxy for the node with this URL. */
  public HttpRelay(String node, Filter filter) throws IOException {
    this.node = node;
    listener.setExecutor(threads);
    listener.createContext("/", exchange -> serve(exchange, filter));
    listener.start();
  }

  /** Returns the proxy's URL. */
  public String url() {
    return "http://127.0.0.1:" + listener.getAddress().getPort();
  }

  /** Returns the requests so far, without those for the cluster's status. */
  public List<Request> requests() {
    return requests.stream().filter(request -> !request.route().equals("cluster")).toList();
  }

  /** Returns the requests so far to one route. */
  public List<Request> requests(String route) {
    return requests.stream().filter(request -> request.route().equals(route)).toList();
  }

  @Override
  public void close() {
    listener.stop(0);
    threads.shutdownNow();
  }

  private void serve(HttpExchange exchange, Filter filter) throws IOException {
    try (exchange) {
      URI uri = exchange.getRequestURI();
      var request =
          new Request(
              uri.getPath().replaceFirst(".*/", ""),
              String.valueOf(uri.getQuery()),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      requests.add(request);
      Reply reply = filter.apply(request, () -> forward(exchange, request));
      if (reply != null) {
        byte[] body = reply.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(reply.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    } catch (InterruptedException expected) {
      // The test has ended.
    }
  }

  private Reply forward(HttpExchange exchange, Request request) {
    var copy =
        HttpRequest.newBuilder(URI.create(node + exchange.getRequestURI()))
            .method(
                exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofString(request.body()));
    for (String name : List.of("Content-Type", "Authorization")) {
      exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(v -> copy.header(name, v));
    }
    var response = HTTP.sendAsync(copy.build(), HttpResponse.BodyHandlers.ofString()).join();
    response.headers().map().forEach(exchange.getResponseHeaders()::put);
    exchange.getResponseHeaders().remove("Transfer-Encoding");
    String body = response.body();
    if (request.route().equals("cluster")) {
      body = Json.parse(body).toBuilder().put("nodes", null).build().toString();
    }
    return new Reply(response.statusCode(), body);
  }
}

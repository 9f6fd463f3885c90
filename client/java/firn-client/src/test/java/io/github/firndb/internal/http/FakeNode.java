package io.github.firndb.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.codec.Codec;
import io.github.firndb.json.Json;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** A server on loopback that answers as a test says, down to the bytes. */
final class FakeNode implements AutoCloseable {
  static final String OURS = "11111111-1111-4111-8111-111111111111";
  static final Duration PATIENT = Duration.ofMinutes(2);
  static final Call HEAD = Call.get("head").patience(PATIENT);
  static final Call APPEND =
      Call.post("append").body(Json.parse("{\"n\":1}")).changes().patience(PATIENT);
  static final Reply OK = reply(200, "{\"position\":7}");
  static final Reply DROP = new Reply("", true);
  static final Reply SILENCE = new Reply("", false);
  static final Reply STALL = new Reply("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{", false);

  /** The port is the client's, and so identifies the connection. */
  record Request(String method, String target, Map<String, String> headers, String body, int port) {
    String route() {
      return URI.create(target).getPath().replace("/v1/", "");
    }

    String token() {
      return headers.getOrDefault("authorization", "").replace("Bearer ", "");
    }
  }

  record Reply(String text, boolean closes) {
    Reply header(String line) {
      return new Reply(text.replaceFirst("\r\n", "\r\n" + line + "\r\n"), closes);
    }
  }

  interface Handler {
    Reply answer(Request request) throws Exception;
  }

  final List<Request> requests = new CopyOnWriteArrayList<>();
  final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Session> sessions = new CopyOnWriteArrayList<>();
  private volatile Handler handler = request -> DROP;

  FakeNode() {
    try {
      listener = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    threads.execute(this::accept);
  }

  static Settings settings(String url) {
    return new Settings(List.of(url), null, null, false, PATIENT, Codec.detect(), null);
  }

  static Reply reply(int status, String body) {
    return new Reply(
        "HTTP/1.1 "
            + status
            + " X\r\nContent-Length: "
            + body.getBytes(UTF_8).length
            + "\r\n\r\n"
            + body,
        false);
  }

  static Reply problem(int status, String kind) {
    return reply(status, Json.of(Map.of("kind", kind, "detail", "it is " + kind)).toString());
  }

  static Reply events(String text) {
    return reply(200, text).header("Content-Type: text/event-stream");
  }

  static Reply members(String id, String history, FakeNode... members) {
    var nodes =
        Stream.of(members)
            .map(node -> Map.of("http", URI.create(node.url()).getAuthority()))
            .toList();
    return reply(200, Json.of(Map.of("id", id, "history", history, "nodes", nodes)).toString());
  }

  /** Repeats an assertion until it holds. On a busy machine, a short timeout can strike early. */
  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(PATIENT)
        .dontCatchUncaughtExceptions()
        .untilAsserted(assertion);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  void handleAll(Handler handler) {
    this.handler = handler;
  }

  /** Handles all but the request for the cluster's status, which leaves no idle connection. */
  void handle(Handler handler) {
    handleAll(
        request ->
            request.route().equals("cluster")
                ? members(OURS, "h").header("Connection: close")
                : handler.answer(request));
  }

  /** Gives these replies in turn, and repeats the last. */
  void replies(Reply... replies) {
    var next = new AtomicInteger();
    handle(request -> replies[Math.min(next.getAndIncrement(), replies.length - 1)]);
  }

  List<Request> received(String route) {
    return requests.stream().filter(request -> request.route().equals(route)).toList();
  }

  Session session() {
    return session(TokenSource.none());
  }

  Session session(TokenSource tokens) {
    return session(settings(url()), tokens);
  }

  Session session(Settings settings, TokenSource tokens) {
    Session session = Session.open(settings, tokens);
    sessions.add(session);
    return session;
  }

  <T> Future<T> inBackground(Callable<T> task) {
    return threads.submit(task);
  }

  @Override
  public void close() throws IOException {
    sessions.forEach(Session::close);
    listener.close();
    threads.shutdownNow();
    for (Socket socket : connections) {
      socket.close();
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        connections.add(socket);
        threads.execute(() -> serve(socket));
      }
    } catch (IOException expected) {
      // The test has ended.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      var in = new BufferedInputStream(socket.getInputStream());
      Reply reply;
      do {
        Request request = read(in, socket.getPort());
        requests.add(request);
        reply = handler.answer(request);
        socket.getOutputStream().write(reply.text().getBytes(UTF_8));
      } while (!reply.closes());
    } catch (Exception expected) {
      // The client has left, or the test has ended.
    } finally {
      connections.remove(socket);
    }
  }

  private static Request read(InputStream in, int port) throws IOException {
    String[] start = line(in).split(" ", 3);
    var headers = new HashMap<String, String>();
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      String[] field = line.split(":", 2);
      headers.put(field[0].toLowerCase(Locale.ROOT), field[1].strip());
    }
    byte[] body = new byte[Integer.parseInt(headers.getOrDefault("content-length", "0"))];
    if (in.readNBytes(body, 0, body.length) < body.length) {
      throw new EOFException();
    }
    return new Request(start[0], start[1], headers, new String(body, UTF_8), port);
  }

  private static String line(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }
}

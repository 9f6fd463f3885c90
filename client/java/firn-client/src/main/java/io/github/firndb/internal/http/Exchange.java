package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** One request to one address, and its response. */
final class Exchange {
  private static final Set<String> QUERY_ROUTES = Set.of("events", "follow", "streams");
  private static final int QUERY_CHARS_MAX = 4000; // proxies often reject 8 KiB, with the headers
  private static final long GRACE_NANOS = Nanos.SECOND / 2; // for a node to report its own timeout
  private static final Cancellation INTERRUPT_ONLY = new Cancellation(null);

  private final String url;
  private final @Nullable Token token;
  private final Session session;
  private final Call call;
  private final @Nullable Store store;
  private final long limit;
  private boolean sent;
  private boolean succeeded;

  /**
   * Prepares a request.
   *
   * @param limit the nanoseconds that the node may take, in addition to the call's wait
   * @param store what the node must have to act on the request
   */
  Exchange(
      Session session,
      String url,
      Call call,
      @Nullable Token token,
      long limit,
      @Nullable Store store) {
    this.session = session;
    this.url = url;
    this.call = call;
    this.token = token;
    this.store = store;
    this.limit = limit;
  }

  private Request request() {
    String method = call.method;
    byte[] content = call.body;
    StringJoiner query = queryOf(call);
    if (query.length() > QUERY_CHARS_MAX && QUERY_ROUTES.contains(call.path)) {
      method = "POST";
      content = Json.of(call.params).toBytes();
      query = new StringJoiner("&");
    }
    if (!call.longRunning) {
      query.add("timeout=" + limit / Nanos.MILLISECOND + "ms");
    }
    Request request = Store.request(store, method, call.path, query.toString()).token(tokenText());
    if (call.key != null) {
      request.header("Idempotency-Key", call.key);
    }
    if (call.longRunning && method.equals("PUT")) {
      request.header("Firn-Progress", "45s"); // or a proxy ends a long plan
    }
    if (!call.checkpoints.isEmpty()) {
      request.header("Firn-Checkpoint", String.join(", ", call.checkpoints));
    }
    return content == null ? request : request.body("application/json", content);
  }

  private @Nullable String tokenText() {
    return token == null ? null : token.text;
  }

  private static StringJoiner queryOf(Call call) {
    var query = new StringJoiner("&");
    call.params.forEach(
        (name, values) -> {
          for (Json value : values.isArray() ? values.asList() : List.of(values)) {
            query.add(
                name + "=" + Call.escape(value.isString() ? value.asString() : value.toString()));
          }
        });
    return query;
  }

  /** Returns whether the call is a change that may have reached the node. */
  boolean mayHaveChanged() {
    return call.changes && sent;
  }

  /** Returns whether the change may have been made in spite of this failure. */
  boolean isUncertainAfter(FirnException failure) {
    boolean isInconclusive = succeeded || failure.retry() == Retry.SAME_IDS;
    return mayHaveChanged() && isInconclusive;
  }

  /** Sends the request, and returns a result or a stream from the client's cluster. */
  Response result() {
    Response response = response();
    admit(response);
    // A node gives these only after it has looked at the token.
    boolean authenticated = response.isSuccess() || response.status() == 409;
    if (token != null && authenticated && !call.path.equals("cluster")) {
      token.accepted = true;
    }
    boolean hasContent = call.streams ? response.stream() != null : response.json() != null;
    if (response.isSuccess() && hasContent) {
      return response;
    }
    throw Failures.ofResponse(url, response, call.changes);
  }

  private void admit(Response response) {
    String shown = response.clusterId();
    boolean isOwn = store != null && store.cluster().equals(shown);
    if (isOwn && response.status() == 421) {
      session.transport.surveys.noteRefusal(url);
    }
    if (shown == null || isOwn) {
      return;
    }
    try {
      session.transport.identity.admit(url, shown);
    } catch (Failures.OtherClusterException e) {
      if (response.stream() != null) {
        response.stream().close();
      }
      // Only a request that names its cluster is certain to be rejected by another.
      throw call.changes && response.status() != 421
          ? new UnknownOutcomeException(e.getMessage())
          : e;
    }
  }

  /** Sends the request, and returns any response. */
  Response response() {
    session.cancellation.check();
    try {
      return transfer();
    } catch (IOException e) {
      throw Failures.ofNetwork(url, e, mayHaveChanged(), session.transport.connections.reached);
    }
  }

  private Response transfer() throws IOException {
    long nanos = call.longRunning ? Nanos.FOREVER : Nanos.of(call.wait) + limit + GRACE_NANOS;
    long end = System.nanoTime() + nanos;
    // Closing the client lets a short request finish, so that its caller learns the outcome.
    Cancellation cancellation =
        session.isCancellable() || call.isHeld() ? session.cancellation : INTERRUPT_ONLY;
    boolean shares = call.shareable && call.checkpoints.isEmpty(); // lines have no headers
    return shares ? transferShared(end, cancellation) : transferAlone(end, cancellation);
  }

  private Response transferShared(long end, Cancellation cancellation) throws IOException {
    var route = new SharedAppends.Route(url, tokenText(), store);
    var line = new SharedLine(requireNonNull(call.body), limit, end);
    try {
      Response response =
          session.transport.appends.send(
              route, line, cancellation, () -> transferAlone(end, cancellation));
      succeeded = response.isSuccess();
      return response;
    } finally {
      sent |= line.withdraw();
    }
  }

  private Response transferAlone(long end, Cancellation cancellation) throws IOException {
    Request request = request();
    Connections connections = session.transport.connections;
    Connection connection = connections.acquire(url, end, cancellation);
    sent = true;
    ResponseBody body = connection.send(request, end, cancellation);
    ResponseBody.Head head = body.head;
    succeeded = head.status() / 100 == 2;
    connections.reached = true;
    if (call.streams && head.isOk("text/event-stream")) {
      return new Response(head.status(), head.clusterId(), null, "", body);
    }
    long left = call.longRunning ? session.timeoutNanos() : Nanos.until(end);
    byte[] bytes = body.readAll(System.nanoTime() + Math.max(left, GRACE_NANOS), cancellation);
    return Response.of(head.status(), head.clusterId(), bytes);
  }
}

package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OURS;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.SILENCE;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.members;
import static io.github.firndb.internal.http.FakeNode.problem;
import static io.github.firndb.internal.http.FakeNode.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Warning;
import io.github.firndb.codec.Codec;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.error.UnsupportedException;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIdentityTest {
  private static final String OTHER = "22222222-2222-4222-8222-222222222222";
  private static final Call BRIEF_APPEND = APPEND.timeout(Duration.ofMillis(200));

  @AutoClose private final FakeNode first = new FakeNode();
  @AutoClose private final FakeNode second = new FakeNode();
  @AutoClose private final FakeNode third = new FakeNode();
  private final List<String> appendedTo = new CopyOnWriteArrayList<>();
  private final List<Warning> warnings = new CopyOnWriteArrayList<>();

  @BeforeEach
  void formCluster() {
    Stream.of(first, second, third).forEach(node -> node.handleAll(memberOf(OURS)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"current", "users", "new"})
  void strangerGetsNoAppend(String kind) {
    var sessions = List.of(client(null, first), client(null, first, second));
    sessions.forEach(session -> session.call(APPEND));
    first.handleAll(
        switch (kind) {
          case "current" -> memberOf(OTHER);
          case "users" ->
              request ->
                  namesCluster(request)
                      ? problem(421, "unavailable").header("Firn-Cluster-Id: other")
                      : problem(401, "unauthenticated");
          default ->
              request ->
                  namesCluster(request)
                      ? problem(503, "unavailable")
                      : members(new UUID(0, 0).toString(), "");
        });
    sessions.forEach(session -> session.call(APPEND));
    assertThat(appendedTo).hasSize(4).containsOnly(OURS);
  }

  @Test
  void newClientAsksAnUnresponsiveAddressOnce() {
    first.handleAll(request -> new FakeNode.Reply("not HTTP\r\n\r\n", true));
    eventually(
        () -> {
          first.requests.clear();
          client(null, first, second, third).call(HEAD);
          assertThat(first.requests).hasSize(1);
        });
  }

  @Test
  void addressThatIsDownShowsNoCluster() {
    Session session = client(null, first, second);
    session.call(HEAD);
    first.handleAll(memberOf(OTHER));
    second.handleAll(request -> DROP);
    assertThatThrownBy(() -> session.call(BRIEF_APPEND)).isInstanceOf(FirnException.class);
    assertThat(appendedTo).isEmpty();
  }

  @Test
  void neverMovesToAnotherCluster() {
    var sessions = List.of(client(null, first), client(UUID.fromString(OURS), first));
    sessions.forEach(session -> session.call(HEAD));
    replaceCluster();
    for (Session session : sessions) {
      eventually(
          () ->
              assertThatThrownBy(() -> session.call(BRIEF_APPEND))
                  .hasMessageContainingAll(OTHER, "restart the program"));
    }
    formCluster();
    sessions.forEach(session -> session.call(APPEND));
    assertThat(appendedTo).containsOnly(OURS);
  }

  @Test
  void unansweredAppendDoesNotFollow() {
    Session session = client(null, first);
    session.call(HEAD);
    first.handle(
        request -> {
          replaceCluster();
          return DROP;
        });
    assertThatThrownBy(() -> session.call(APPEND.timeout(Duration.ofSeconds(1))))
        .isInstanceOf(UnknownOutcomeException.class);
    assertThat(appendedTo).isEmpty();
  }

  @Test
  void newClientTakesTheClusterOfMostAddresses() {
    first.handleAll(memberOf(OTHER));
    eventually(
        () -> {
          appendedTo.clear();
          client(null, first, second, third).call(APPEND);
          client(null, second, first).call(APPEND);
          assertThat(appendedTo).containsExactly(OURS, OURS);
        });
  }

  @ParameterizedTest
  @CsvSource({OTHER + ",h,another cluster", OURS + ",restored,history id"})
  void strangerAtDiscoveredAddressGetsNoToken(String id, String history, String message) {
    Session session = client(null, first).withToken("secret");
    session.call(HEAD);
    first.handleAll(request -> DROP);
    second.handleAll(request -> members(id, history));
    eventually(
        () -> assertThatThrownBy(() -> session.call(BRIEF_APPEND)).hasMessageContaining(message));
    assertThat(second.requests)
        .allMatch(request -> request.token().isEmpty() && request.route().equals("cluster"));
  }

  @Test
  void tokenGoesToDiscoveredAddressOnlyOverTls() {
    Session session = client(null, first).withToken("secret");
    session.call(HEAD);
    first.handleAll(request -> DROP);
    second.handleAll(request -> problem(401, "unauthenticated"));
    eventually(
        () ->
            assertThatThrownBy(() -> session.call(BRIEF_APPEND))
                .hasMessageContaining("without TLS"));
    assertThat(second.requests).allMatch(request -> request.token().isEmpty());
  }

  @Test
  void hangingNodeIsLeftForDiscoveredOne() {
    Session session = client(null, first);
    session.call(HEAD);
    first.handleAll(request -> SILENCE);
    session.call(APPEND.patience(Duration.ofMillis(50)));
    assertThat(second.received("append")).isNotEmpty();
  }

  @Test
  void oldNodesAreAvoidedOrElseRefused() {
    showVersion(first, 6);
    client(null, first, second).call(APPEND);
    showVersion(second, 6);
    Session session = client(null, first, second);
    assertThatThrownBy(() -> session.persist(APPEND))
        .isInstanceOf(UnsupportedException.class)
        .hasMessageStartingWith("the cluster version is 6, ")
        .hasMessageContaining("Firn 0.6 or later");
    assertThat(first.received("append")).isEmpty();
    assertThat(second.received("append")).hasSize(1);

    showVersion(first, 7);
    session.call(APPEND);
  }

  @Test
  void waitsUntilNewClusterHasItsVersion() {
    showVersion(first, 0);
    Session session = client(null, first);
    final var append = CompletableFuture.runAsync(() -> session.persist(APPEND));
    await().forever().until(() -> first.received("cluster").size() > 2 || append.isDone());
    assertThat(first.received("append")).isEmpty();

    showVersion(first, 7);
    append.join();
    assertThat(first.received("append")).hasSize(1);
  }

  @Test
  void warnsOnceIfTheVersionIsHidden() {
    first.handleAll(
        request -> request.route().equals("cluster") ? reply(404, "hidden") : reply(200, "{}"));
    Session session = client(null, first);
    session.call(APPEND);
    session.transport.nodes.forgetCheck();
    session.call(APPEND);
    assertThat(warnings).map(Warning::kind).containsExactly("version_unchecked");
  }

  private static void showVersion(FakeNode node, int version) {
    Json status = Json.of(Map.of("id", OURS, "history", "h", "version", version));
    node.handleAll(request -> reply(200, status.toString()));
  }

  private void replaceCluster() {
    first.handleAll(memberOf(OTHER));
    second.handleAll(memberOf(OTHER));
  }

  private Session client(@Nullable UUID id, FakeNode... nodes) {
    return first.session(
        new Settings(
            Stream.of(nodes).map(FakeNode::url).toList(),
            id,
            null,
            false,
            PATIENT,
            Codec.detect(),
            warnings::add),
        TokenSource.none());
  }

  private FakeNode.Handler memberOf(String id) {
    return request -> {
      boolean misdirected = namesCluster(request) && !request.target().contains(id);
      return (misdirected ? problem(421, "unavailable") : serve(request, id))
          .header("Firn-Cluster-Id: " + id);
    };
  }

  private FakeNode.Reply serve(FakeNode.Request request, String id) {
    if (request.route().equals("append")) {
      appendedTo.add(id);
    }
    return members(id, "h", first, second);
  }

  private static boolean namesCluster(FakeNode.Request request) {
    return request.target().contains("cluster-id=");
  }
}

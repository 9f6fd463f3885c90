package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.problem;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Position;
import io.github.firndb.append.NewEvent;
import io.github.firndb.cluster.ClusterInfo;
import io.github.firndb.error.TooLargeException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  @AutoClose private final FakeNode proxy = new FakeNode();

  @AutoClose
  private final Session session = Session.open(FakeNode.settings(firn.url()), TokenSource.none());

  @Test
  void appendWithLostResponseAndRejectedRetryCanBeResolved() {
    proxy.handle(
        request -> {
          session.call(APPEND.body(Json.parse(request.body())));
          proxy.replies(problem(403, "forbidden"));
          return DROP;
        });
    var event = NewEvent.of("lost-1", "A");
    try (Firn client = Firn.builder().ignoreEnvironment().addresses(proxy.url()).build()) {
      assertThatThrownBy(() -> client.append(event))
          .isInstanceOfSatisfying(
              UnknownOutcomeException.class,
              e -> {
                assertThat(firn.client().append(requireNonNull(e.commandId()), event).repeated())
                    .isTrue();
                assertThat(firn.client().read("lost-1").toList())
                    .extracting(Event::id)
                    .isEqualTo(e.ids());
              });
    }
  }

  @Test
  void namesItsCluster() {
    ClusterInfo cluster = firn.client().cluster();
    assertThat(cluster.nodes()).extracting(ClusterInfo.Node::id).contains(cluster.node());
    var builder = Firn.builder().ignoreEnvironment().addresses(firn.url());
    try (Firn own = builder.clusterId(cluster.id().toString().toUpperCase(Locale.ROOT)).build();
        Firn other = builder.clusterId(UUID.randomUUID()).timeout(Duration.ofMillis(50)).build()) {
      own.append(NewEvent.of("named-1", "A"));
      assertThatThrownBy(() -> other.append(NewEvent.of("named-1", "A")))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void longQueryGoesInTheBody() {
    firn.client()
        .append(
            NewEvent.of("long-1", "Wanted").tags("k:255"),
            NewEvent.of("long-2", "Other").tags("k:255"));
    var items =
        IntStream.range(0, 256)
            .mapToObj(
                n -> Map.of("types", List.of("Wanted", "x".repeat(250)), "tags", List.of("k:" + n)))
            .toList();
    for (String route : List.of("events", "follow", "streams")) {
      assertThat(
              session
                  .call(
                      Call.get(route)
                          .param("query", Json.of(Map.of("items", items)))
                          .param("limit", 5))
                  .toString())
          .contains("long-1")
          .doesNotContain("long-2");
    }
  }

  @Test
  void escapesNames() {
    String name = "odd-a b+c&d=é/%?#;😀";
    firn.client().append(NewEvent.of(name, "A"));
    assertThat(firn.client().read(name).toList()).hasSize(1);
    assertThat(Call.segment("../a b")).isEqualTo("%2E%2E%2Fa%20b");
    assertThatThrownBy(() -> Call.segment("a" + Character.MIN_SURROGATE))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({"append,17", "sql,12", "stream/delete,12"})
  void bodyOverTheLimitIsTooLarge(String route, int mebibytes) {
    assertThatThrownBy(
            () ->
                session.call(
                    Call.post(route)
                        .changes()
                        .patience(PATIENT)
                        .body(Json.of(Map.of("stream", "x".repeat(mebibytes << 20))))))
        .isInstanceOf(TooLargeException.class);
  }

  @Test
  void threadsShareOneClient() throws Exception {
    Firn client = firn.client();
    var positions = new HashSet<Position>();
    for (var append :
        IntStream.range(0, 200)
            .mapToObj(i -> proxy.inBackground(() -> client.append(NewEvent.of("many-1", "A"))))
            .toList()) {
      positions.add(append.get().position());
    }
    assertThat(client.read("many-1").toList())
        .extracting(Event::position)
        .hasSize(200)
        .containsAll(positions);
  }
}

package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.take;
import static io.github.firndb.axon.Fixtures.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.testing.FirnServer;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.messaging.eventhandling.processing.streaming.token.GlobalSequenceTrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.MergedTrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.ReplayToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.WrappedToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.store.jdbc.GenericTokenTableFactory;
import org.axonframework.messaging.eventhandling.processing.streaming.token.store.jdbc.JdbcTokenStore;
import org.axonframework.messaging.eventhandling.processing.streaming.token.store.jdbc.JdbcTokenStoreConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirnTrackingTokenTest {
  private final UUID history = UUID.randomUUID();
  private final TrackingToken low = new FirnTrackingToken(3, history);
  private final TrackingToken high = new FirnTrackingToken(7, history);

  @Test
  void comparesByPosition() {
    assertThat(List.of(low.lowerBound(high), high.lowerBound(low))).containsOnly(low);
    assertThat(List.of(low.upperBound(high), high.upperBound(low))).containsOnly(high);
    assertThat(low.covers(low)).isTrue();
    assertThat(low.covers(TrackingToken.FIRST)).isTrue();
    assertThat(low.covers(TrackingToken.LATEST)).isFalse();
    assertThat(low.covers(new MergedTrackingToken(low, high))).isFalse();
  }

  @Test
  void refusesThePositionsOfOtherStores() {
    assertThatThrownBy(() -> FirnTrackingToken.of(new GlobalSequenceTrackingToken(3)))
        .hasMessageContaining("not from Firn");
    assertThatThrownBy(() -> new FirnTrackingToken(3, null)).hasMessageContaining("history id");
  }

  @Test
  void refusesStartTokensThatCannotCompareWithFirns() {
    try (FirnServer server = FirnServer.start()) {
      var engine = new FirnEventStorageEngine(server.client(), CONVERTER);
      append(engine, newEvent("a"));
      for (long index : List.of(0L, -1L)) {
        var start = new GlobalSequenceTrackingToken(index);
        for (TrackingToken token : List.of(start, new MergedTrackingToken(start, start))) {
          assertThatThrownBy(() -> take(engine, token, 1)).hasMessageContaining("firstToken");
        }
      }
      assertThat(texts(take(engine, TrackingToken.FIRST, 1))).containsExactly("a");
    }
  }

  @Test
  void theStoredFormNeverChanges() {
    assertThat(CONVERTER.convert(low, String.class))
        .isEqualTo("{\"after\":3,\"history\":\"" + history + "\"}");
    String of06 = "{\"after\":3,\"history\":\"" + history + "\"}";
    assertThat(CONVERTER.convert(of06, FirnTrackingToken.class)).isEqualTo(low);
    String start = "{\"after\":0,\"history\":null}";
    assertThat(CONVERTER.convert(start, FirnTrackingToken.class))
        .isEqualTo(FirnTrackingToken.START);
  }

  @Test
  void survivesTheJdbcTokenStore() {
    String url = "jdbc:h2:mem:tokens;DB_CLOSE_DELAY=-1";
    var store =
        new JdbcTokenStore(
            () -> DriverManager.getConnection(url),
            new JacksonConverter(),
            JdbcTokenStoreConfiguration.DEFAULT.nodeId("test"));
    store.createSchema(GenericTokenTableFactory.INSTANCE);
    store.initializeTokenSegments("balances", 1, null, null).join();
    TrackingToken replay = ReplayToken.createReplayToken(high, low);

    for (TrackingToken token :
        List.of(FirnTrackingToken.START, low, replay, new MergedTrackingToken(replay, high))) {
      store.storeToken(token, "balances", 0, null).join();
      assertThat(store.fetchToken("balances", 0, null).join()).isEqualTo(token);
    }
  }

  @Test
  void refusesTokensAndMarkersFromBeforeRestore(@TempDir Path backups) {
    TrackingToken old;
    AppendCondition oldRead;
    try (FirnServer server = FirnServer.start()) {
      var engine = new FirnEventStorageEngine(server.client(), CONVERTER);
      append(engine, newEvent("kept"));
      server.run("backup", "create", backups.toUri().toString());
      append(engine, newEvent("lost"), newEvent("lost"), newEvent("lost"), newEvent("lost"));
      old = engine.latestToken().join();
      oldRead = source(engine, account(1)).unchanged();
    }

    try (FirnServer restored =
        FirnServer.start(FirnServer.options().flags("--from", backups.toUri().toString()))) {
      var engine = new FirnEventStorageEngine(restored.client(), CONVERTER);
      assertOtherHistory(() -> take(engine, old, 1));
      IntStream.range(0, 10).forEach(i -> append(engine, newEvent("new")));
      TrackingToken current = engine.latestToken().join();
      assertThat(current.position().orElseThrow()).isGreaterThan(old.position().orElseThrow());

      assertOtherHistory(() -> take(engine, old, 1));
      TrackingToken start = engine.firstToken().join();
      for (TrackingToken wrapped :
          List.of(ReplayToken.createReplayToken(old), new MergedTrackingToken(start, old))) {
        assertOtherHistory(() -> take(engine, wrapped, 1));
        // A processor unwraps its tokens before it opens the stream, and then advances them.
        assertThatThrownBy(() -> WrappedToken.advance(wrapped, current))
            .isInstanceOf(OtherHistoryException.class);
      }
      assertOtherHistory(() -> append(engine, oldRead, newEvent("stale")));
      ConsistencyMarker newMarker = source(engine, account(2)).unchanged().consistencyMarker();
      assertThatThrownBy(() -> oldRead.consistencyMarker().lowerBound(newMarker))
          .isInstanceOf(OtherHistoryException.class);
      assertThat(texts(take(engine, start, 2))).containsExactly("kept", "new");
    }
  }

  private static void assertOtherHistory(Runnable action) {
    assertThatThrownBy(action::run).hasCauseInstanceOf(OtherHistoryException.class);
  }
}

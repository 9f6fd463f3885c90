package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.take;
import static io.github.firndb.axon.Fixtures.texts;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.error.MissedException;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.axonframework.messaging.eventhandling.processing.streaming.token.ReplayToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class HiddenEventsTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String prefix = newPrefix();
  private final FirnEventStorageEngine engine = new FirnEventStorageEngine(firn, CONVERTER, prefix);

  @Test
  void newOrResetProcessorSkipsWhatWasHiddenEvenIfItRestarts() {
    append(engine, newEvent("zeroth", account(1)));
    final Instant middle = Instant.now();
    append(engine, newEvent("first", account(1)));
    append(engine, newEvent("second", account(1)));
    appendAndDelete("scavenged", 2);
    server.server().run("scavenge");
    appendAndDelete("deleted", 3);
    append(engine, newEvent("last", account(1)));
    TrackingToken first = engine.firstToken().join();
    TrackingToken reset = ReplayToken.createReplayToken(engine.latestToken().join(), first);

    for (TrackingToken start : List.of(first, reset)) {
      assertThat(texts(take(engine, storedAfterOne(storedAfterOne(start)), 2)))
          .containsExactly("second", "last");
    }
    assertThat(texts(take(engine, storedAfterOne(engine.tokenAt(middle).join()), 2)))
        .containsExactly("second", "last");
  }

  @Test
  void stoppedProcessorGetsDeletedEventsAndStopsAtScavengedOnes() {
    append(engine, newEvent("first", account(1)));
    TrackingToken token = storedAfterOne(TrackingToken.FIRST);
    appendAndDelete("deleted", 2);
    append(engine, newEvent("last", account(1)));
    assertThat(texts(take(engine, token, 2))).containsExactly("deleted", "last");

    server.server().run("scavenge");
    assertThatThrownBy(() -> take(engine, token, 1)).hasCauseInstanceOf(MissedException.class);
    for (Instant until : List.of(Instant.now(), Instant.parse("9999-01-01T00:00:00Z"))) {
      FirnEventStorageEngine accepting = engine.withRemovalsAcceptedUntil(until);
      assertThat(texts(take(accepting, token, 1))).containsExactly("last");
      assertThat(source(accepting, account(1)).events()).hasSize(2);
    }
  }

  private void appendAndDelete(String text, int number) {
    append(engine, newEvent(text, account(number)));
    firn.streams().delete(prefix + "account-" + number);
  }

  /** Returns the token of the next event, as a token store would return it. */
  private TrackingToken storedAfterOne(TrackingToken token) {
    var stream = engine.stream(StreamingCondition.startingFrom(token));
    try {
      await().atMost(Duration.ofMinutes(1)).until(stream::hasNextAvailable);
      TrackingToken next = stream.next().orElseThrow().getResource(TrackingToken.RESOURCE_KEY);
      String stored = CONVERTER.convert(next, String.class);
      return requireNonNull(CONVERTER.convert(stored, FirnTrackingToken.class));
    } finally {
      stream.close();
    }
  }
}

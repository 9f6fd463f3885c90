package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.take;
import static io.github.firndb.axon.Fixtures.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveStreamTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final StreamingCondition FROM_START = StreamingCondition.startingFrom(null);

  private final String prefix = newPrefix();
  private final FirnEventStorageEngine engine =
      new FirnEventStorageEngine(server.client(), CONVERTER, prefix);

  @Test
  void slowConsumerGetsEverythingFromBoundedBuffer() {
    List<String> numbers = IntStream.range(0, 1500).mapToObj(String::valueOf).toList();
    append(engine, numbers.stream().map(n -> newEvent(n)).toArray(TaggedEventMessage<?>[]::new));

    assertThat(texts(take(openAndFill(1024), 1500))).isEqualTo(numbers);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingEndsTheThread(boolean bufferIsFull) throws InterruptedException {
    append(engine, newEvent(new byte[100_000]));
    if (bufferIsFull) {
      append(engine, newEvent(new byte[4_100_000]));
    }
    LiveStream stream = openAndFill(1);
    stream.close();

    assertThat(stream.reader().join(PATIENCE)).isTrue();
    assertThat(stream.isCompleted()).isTrue();
    assertThat(stream.next()).isEmpty();
    assertThat(stream.error()).isEmpty();
  }

  @Test
  void closingTheClientFailsTheStream() throws InterruptedException {
    LiveStream stream;
    try (Firn firn = server.server().clientBuilder().build()) {
      stream = (LiveStream) new FirnEventStorageEngine(firn, CONVERTER).stream(FROM_START);
    }

    assertThat(stream.reader().join(PATIENCE)).isTrue();
    assertThat(stream.error()).isPresent();
  }

  @Test
  void startsAtAxonsOwnFirstAndLatestTokens() {
    append(engine, newEvent("old"));
    var latest = engine.stream(StreamingCondition.startingFrom(TrackingToken.LATEST));
    append(engine, newEvent("new"));

    assertThat(texts(take(latest, 1))).containsExactly("new");
    assertThat(texts(take(engine, TrackingToken.FIRST, 1))).containsExactly("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1960-01-01T00:00:00Z", "2200-01-01T00:00:00.123456789Z"})
  void startsAtTimestampsThatAreOutOfOrder(Instant time) {

    for (int second : List.of(1, 5, 2, 9, 3)) {
      var message =
          new GenericEventMessage(
              "id-" + second, new MessageType("Noted"), second, Map.of(), time.plusSeconds(second));
      append(engine, new GenericTaggedEventMessage<>(message, Set.of()));
    }
    TrackingToken atNine = engine.tokenAt(time.plusSeconds(9)).join();

    assertThat(texts(take(engine, engine.tokenAt(time).join(), 1))).containsExactly("1");
    assertThat(texts(take(engine, engine.tokenAt(time.plusSeconds(3)).join(), 1)))
        .containsExactly("5");
    assertThat(texts(take(engine, atNine, 1))).containsExactly("9");
    assertThat(engine.tokenAt(Instant.MIN).join()).isEqualTo(engine.tokenAt(time).join());
    assertThat(engine.tokenAt(Instant.MAX).join()).isEqualTo(engine.latestToken().join());
    assertThat(engine.tokenAt(time.plusSeconds(10)).join()).isEqualTo(engine.latestToken().join());
    long before = atNine.position().orElseThrow();
    for (long step : List.of(before, before + 1)) {
      assertThat(
              TimestampSearch.find(
                  server.client(), prefix.replace("-", ""), time.plusSeconds(9), step))
          .isEqualTo(atNine);
    }
  }

  private LiveStream openAndFill(int events) {
    var stream = (LiveStream) engine.stream(FROM_START);
    await().atMost(PATIENCE).until(() -> stream.bufferedEvents() == events);
    return stream;
  }
}

package io.github.firndb.read;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Point;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.DecodeException;
import io.github.firndb.error.MissedException;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.error.ProgramException;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String stream = "a-" + UUID.randomUUID();
  private final Follow<Counted> follow = firn.follow(Selection.stream(stream)).as(Counted.class);

  record Counted(int number) {}

  @Test
  void theEndIsWhereItWasOpened() {
    append(1);
    try (Subscription<Counted> subscription = follow.from(Point.END).open()) {
      append(2);
      assertThat(nextNumber(subscription)).isEqualTo(2);
    }
  }

  @Test
  void checkpointsTakePrecedenceOverTheStart() {
    append(1);
    Checkpoint saved;
    try (Subscription<Counted> subscription = follow.open()) {
      saved = Checkpoint.parse(catchUp(subscription).token());
    }
    append(2);
    try (Subscription<Counted> subscription = follow.checkpoint(saved).from(Point.END).open()) {
      assertThat(nextNumber(subscription)).isEqualTo(2);
    }
    Checkpoint foreign = new Checkpoint(saved.position(), UUID.randomUUID());
    try (Subscription<Counted> subscription = follow.checkpoint(foreign).open()) {
      assertAlwaysThrows(subscription, OtherHistoryException.class);
    }
  }

  @Test
  void checkpointsResumeOnlyWithTheirOwnTime() {
    append(1);
    Checkpoint saved;
    Instant time;
    try (Subscription<Counted> subscription = follow.open()) {
      saved = catchUp(subscription);
      time = requireNonNull(subscription.checkpointTime());
    }
    append(2);
    try (Subscription<Counted> subscription = follow.checkpoint(saved, time).open()) {
      assertThat(nextNumber(subscription)).isEqualTo(2);
      assertThat(subscription.checkpointTime()).isEqualTo(time);
      catchUp(subscription);
      assertThat(subscription.checkpointTime()).isAfter(time);
    }
    Instant earlier = time.minusSeconds(1);
    try (Subscription<Counted> subscription = follow.checkpoint(saved, earlier).open()) {
      assertAlwaysThrows(subscription, OtherHistoryException.class);
    }
  }

  @Test
  void neverSkipsAnEventThatCannotBeDecoded() {
    append(1);
    firn.append(NewEvent.of(stream, "Other"));
    append(2);
    try (Subscription<Counted> subscription = follow.open()) {
      assertThat(nextNumber(subscription)).isEqualTo(1);
      assertAlwaysThrows(subscription, DecodeException.class);
    }
  }

  @Test
  void stopsAtFaults() {
    firn.append(NewEvent.of("purse-1", "Paid", Json.parse("{\"amount\":\"12 EUR\"}")));
    firn.definitions()
        .declareUpcaster(
            "purse",
            """
            upcaster: purse
            category: purse
            steps: [{type: Paid, from: 1, to: 2, jq: '.amount |= tonumber'}]
            """,
            "events:category/purse");
    Follow<Payload> purse = firn.follow(Selection.category("purse"));
    try (Subscription<Payload> subscription = purse.open()) {
      assertThatThrownBy(() -> catchUp(subscription)).isInstanceOf(ProgramException.class);
    }
  }

  @Test
  void stopsAtTruncatedEventsUnlessItAcceptsThat() {
    append(1);
    final Checkpoint saved = new Checkpoint(firn.head().position(), firn.head().history());
    append(2);
    append(3);
    firn.streams().truncate(stream, new Revision(2));

    try (Subscription<Counted> stops = follow.checkpoint(saved).open();
        Subscription<Counted> accepts = follow.checkpoint(saved).acceptMissed().open()) {
      assertThatThrownBy(() -> catchUp(stops)).isInstanceOf(MissedException.class);
      assertThat(accepts.iterator().next()).isInstanceOf(Update.Received.class);
    }
  }

  @Test
  void resumesTheFirstCatchUpWithoutWhatWasHiddenAtItsStart() {
    var event = NewEvent.of("early-1", "Counted", Json.parse("{}"));
    firn.append(IntStream.range(0, 1500).mapToObj(_ -> event).toList());
    firn.append(NewEvent.of("early-2", "Kept", Json.parse("{}")));
    firn.append(NewEvent.of("early-3", "Deleted", Json.parse("{}")));
    firn.streams().delete("early-3");
    Follow<Payload> early = firn.follow(Selection.category("early"));
    String token = "";
    try (Subscription<Payload> subscription = early.open()) {
      for (Update<Payload> update : subscription) {
        if (update instanceof Update.Progress<Payload> progress) {
          token = progress.checkpoint().token();
          break;
        }
      }
    }

    List<String> types = new ArrayList<>();
    try (Subscription<Payload> subscription = early.checkpoint(Checkpoint.parse(token)).open()) {
      for (Update<Payload> update : subscription) {
        if (update instanceof Update.Received<Payload> received) {
          types.add(received.event().type());
        } else if (update instanceof Update.Progress<Payload> progress && progress.caughtUp()) {
          assertThat(progress.checkpoint().began()).isNull();
          break;
        }
      }
    }
    assertThat(types).containsExactly("Kept");
  }

  @Test
  void changesKeepTheirPlaceAmongEvents() {
    append(1);
    List<Object> seen = new ArrayList<>();
    try (Subscription<Counted> subscription = follow.open()) {
      catchUp(subscription);
      firn.streams().delete(stream);
      append(2);
      while (seen.size() < 2) {
        Update<Counted> update = subscription.iterator().next();
        if (update instanceof Update.Received<Counted> received) {
          seen.add(received.event().data());
        } else if (update instanceof Update.StreamChanged<Counted> changed) {
          seen.add(changed.change());
        }
      }
    }
    assertThat(seen).containsExactly(Update.Change.DELETE, new Counted(2));
  }

  @Test
  void interruptsThrowAndLoseNothing() throws Exception {
    try (Subscription<Counted> subscription = follow.open()) {
      catchUp(subscription);
      FutureTask<Boolean> keptFlag =
          new FutureTask<>(
              () -> {
                assertAlwaysThrows(subscription, CancellationException.class);
                return Thread.currentThread().isInterrupted();
              });
      start(keptFlag).interrupt();
      assertThat(keptFlag.get()).isTrue();
      append(1);
      assertThat(nextNumber(subscription)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingEndsTheLoop(boolean wholeClient) throws Exception {
    try (Firn client = server.server().clientBuilder().build();
        Subscription<Payload> subscription = client.follow(Selection.stream(stream)).open()) {
      catchUp(subscription);
      FutureTask<Boolean> ended = new FutureTask<>(() -> subscription.forEach(update -> {}), true);
      start(ended);
      (wholeClient ? client : subscription).close();
      assertThat(ended.get()).isTrue();
    }
  }

  /** Returns a thread that is inside a request. */
  private static Thread start(Runnable task) {
    Thread thread = new Thread(task);
    thread.start();
    await().forever().until(() -> Arrays.toString(thread.getStackTrace()).contains(".http."));
    return thread;
  }

  private void append(int number) {
    firn.append(NewEvent.of(stream, new Counted(number)));
  }

  private static void assertAlwaysThrows(Subscription<Counted> subscription, Class<?> type) {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> nextNumber(subscription)).isInstanceOf(type);
    }
  }

  private static int nextNumber(Subscription<Counted> subscription) {
    for (Update<Counted> update : subscription) {
      if (update instanceof Update.Received<Counted> received) {
        return received.event().data().number();
      }
    }
    throw new AssertionError("the subscription has ended");
  }

  private static Checkpoint catchUp(Subscription<?> subscription) {
    for (Update<?> update : subscription) {
      if (update instanceof Update.Progress<?> progress && progress.caughtUp()) {
        return progress.checkpoint();
      }
    }
    throw new AssertionError("the subscription has ended");
  }
}

package io.github.firndb.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.error.TimedOutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Time moves only when a test moves it, so a wrong wait never ends. */
@Timeout(120)
class QueuesTest {
  private static final Duration TIMEOUT = Duration.ofMillis(100);

  private final AtomicLong nanos = new AtomicLong();
  private final Queues queues = new Queues(nanos::get);
  private final List<String> outcomes = new CopyOnWriteArrayList<>();

  @Test
  void turnsFollowArrivalAndSkipTheInterrupted() throws InterruptedException {
    Thread last;
    try (Queues.Place first = queues.join("a")) {
      first.awaitTurn(TIMEOUT);
      arrive("second", "a");
      Thread third = arrive("third", "a");
      last = arrive("fourth", "a");
      third.interrupt();
      third.join();
      arrive("elsewhere", "b").join();
    }
    last.join();
    assertThat(outcomes)
        .containsExactly("third interrupted: true", "elsewhere", "second", "fourth");
  }

  @Test
  void nestedDecisionsDoNotWait() {
    try (Queues.Place outer = queues.join("a")) {
      outer.awaitTurn(TIMEOUT);
      for (int i = 0; i < 2; i++) {
        try (Queues.Place inner = queues.join("a")) {
          inner.awaitTurn(TIMEOUT);
        }
      }
    }
  }

  @Test
  void stalledQueueIsPassed() throws InterruptedException {
    try (Queues.Place first = queues.join("a")) {
      first.awaitTurn(TIMEOUT);
      Thread second = arrive("second", "a");
      nanos.addAndGet(TIMEOUT.toNanos() / 2);
      second.join();
    }
    assertThat(outcomes).containsExactly("second");
  }

  @Test
  void waitingInMovingQueueEndsWithTheTimeout() throws InterruptedException {
    try (Queues.Place first = queues.join("a")) {
      Thread second = arrive("second", "a");
      for (int i = 0; i < 4; i++) {
        nanos.addAndGet(TIMEOUT.toNanos() / 4);
        first.awaitTurn(TIMEOUT);
      }
      second.join();
    }
    assertThat(outcomes).containsExactly("second timed out");
  }

  /** Returns once the thread waits or has ended. */
  private Thread arrive(String name, String stream) {
    Thread thread =
        new Thread(
            () -> {
              queues
                  .join(name)
                  .close(); // an earlier decision must not make this one count as nested
              try (Queues.Place place = queues.join(stream)) {
                place.awaitTurn(TIMEOUT);
                outcomes.add(name);
              } catch (CancellationException e) {
                outcomes.add(name + " interrupted: " + Thread.currentThread().isInterrupted());
              } catch (TimedOutException e) {
                outcomes.add(name + " timed out");
              }
            });
    thread.start();
    StoreTestBase.until(() -> !thread.isAlive() || thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }
}

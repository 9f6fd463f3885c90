package io.github.firndb.group;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of a batch, in virtual time. */
class BatchTest {
  private static final Duration LEASE = Duration.ofSeconds(30);

  private long now;

  @Test
  void prefetchedDeliveriesStartOnlyWhileFresh() {
    Batch batch = batch(LEASE, 0);
    assertThat(handle(batch, 24)).isEqualTo("a");
    assertThat(handle(batch, 1)).isEqualTo("b");
    assertThat(batch.start()).isNull();

    batch.confirm(Set.of("d"), now);
    assertThat(handle(batch, 1)).isEqualTo("d");
    batch.releaseUnstarted();
    assertThat(batch.answers()).extracting(Answer::token).containsExactly("a", "b", "d");
  }

  @Test
  void slowCheckStaysFreshForAsLongAsItTook() {
    Batch batch = batch(LEASE, 0);
    handle(batch, 25);
    long askedAt = now;
    pass(35);
    batch.confirm(Set.of("b", "c", "d"), askedAt);
    assertThat(handle(batch, 34)).isEqualTo("b");
    assertThat(handle(batch, 1)).isEqualTo("c");
    assertThat(batch.start()).isNull();
  }

  @Test
  void nothingPrefetchedStartsAfterOneThirdOfTheLease() {
    Batch batch = batch(Duration.ofMillis(30), 0);
    handle(batch, 10);
    batch.confirm(Set.of("b", "c", "d"), now);
    assertThat(batch.start()).isNull();
  }

  @Test
  void responseThatMayHaveWaitedLongNeedsCheck() {
    Batch batch = batch(LEASE, -MILLISECONDS.toNanos(500));
    handle(batch, 0);
    assertThat(batch.start()).isNull();
  }

  @Test
  void lateHandlerStillGetsTheFirstDelivery() {
    Batch batch = batch(LEASE, 0);
    pass(500);
    batch.releasePrefetched();
    assertThat(batch.runningToken()).isEqualTo("a");
    assertThat(handle(batch, 1)).isEqualTo("a");
    assertThat(batch.answers())
        .extracting(Answer::outcome)
        .containsExactly(Outcome.RELEASE, Outcome.RELEASE, Outcome.RELEASE, Outcome.ACK);
  }

  @Test
  void sizeGrowsInStepsAndShrinksAtOnce() {
    var size = new BatchSize(100);
    List<Integer> sizes = new ArrayList<>();
    for (long microsEach : new long[] {0, 1, 1, 1, 5000, 30_000, 1}) {
      sizes.add(size.get());
      size.update(size.get(), size.get() * microsEach * 1000);
    }
    assertThat(sizes).containsExactly(1, 4, 16, 64, 100, 5, 1);
  }

  @Test
  void answersWithLongReasonsAreSplit() {
    var answer = new Answer("t".repeat(60), Outcome.park("\1".repeat(1000)));
    List<Json> bodies = Answer.toBodies(Collections.nCopies(4096, answer));
    assertThat(bodies).allMatch(body -> body.toBytes().length < 512 << 10);
    assertThat(bodies.stream().flatMap(body -> body.get("answers").asList().stream()))
        .hasSize(4096);
    assertThat(Answer.toBodies(Collections.nCopies(256, answer))).hasSize(1);
  }

  private Batch batch(Duration lease, long asked) {
    List<Json> deliveries =
        Stream.of("a", "b", "c", "d").map(token -> Json.of(Map.of("token", token))).toList();
    return new Batch(new Taken(deliveries, lease, asked, now), () -> now);
  }

  private String handle(Batch batch, long millis) {
    Json delivery = requireNonNull(batch.start());
    pass(millis);
    batch.finish(Outcome.ACK);
    return delivery.get("token").asString();
  }

  private void pass(long millis) {
    now += MILLISECONDS.toNanos(millis);
  }
}

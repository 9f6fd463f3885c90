package io.github.firndb.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Position;
import io.github.firndb.Warning;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.ProgramException;
import io.github.firndb.error.TooLargeException;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  private final List<Warning> warnings = new CopyOnWriteArrayList<>();
  private final Firn db = firn.server().clientBuilder().onWarning(warnings::add).build();

  @AfterEach
  void closeClient() {
    db.close();
  }

  @Test
  void valuesComeBackExactly() {
    declare("exact");
    pay("exact-1", new BigDecimal("1234567890123.45"));
    Rows rows =
        db.sql(
                "SELECT amount, paid, due, ? AS big, ? AS id, x'0102' AS raw FROM exact WHERE due ="
                    + " ?",
                Long.MAX_VALUE,
                new UUID(1, 2),
                Instant.EPOCH)
            .rows();
    Row row = rows.single();
    assertThat(row.getBigDecimal("amount")).isEqualTo("1234567890123.45");
    assertThat(row.getBoolean("paid")).isTrue();
    assertThat(row.getInstant("due")).isEqualTo(Instant.EPOCH);
    assertThat(row.getLong("big")).isEqualTo(Long.MAX_VALUE);
    assertThat(row.getUuid("id")).isEqualTo(new UUID(1, 2));
    assertThat(row.getBytes("raw")).containsExactly(1, 2);
    assertThat(db.sql("SELECT 2 > 1 AS x").rows().single().getBoolean("x")).isTrue();
    assertThat(rows.elapsed()).isPresent();
  }

  @Test
  void wholeDecimalsDivideAsDecimals() {
    for (String hundred : List.of("100", "1e2", "100.00")) {
      assertThat(
              db.sql("SELECT :n / 8 AS x")
                  .bind("n", new BigDecimal(hundred))
                  .rows()
                  .single()
                  .getBigDecimal("x"))
          .isEqualByComparingTo("12.5");
    }
  }

  @Test
  void doublesDoNotRoundAmounts() {
    Row row =
        db.sql("SELECT 4 * 1234567890123.45 * 1000.001 AS big, CAST(10 AS decimal) / 3 AS third")
            .rows()
            .single();
    assertThat(row.getDouble("third")).isEqualTo(10 / 3.0);
    assertThatThrownBy(() -> row.getDouble("big")).hasMessageContaining("CAST it to real");
  }

  @Test
  void gettersNeverGuess() {
    Row row =
        db.sql("SELECT :none AS absent, 1.5 AS half, 'abcd' AS word")
            .bind("none", null)
            .rows()
            .single();
    assertThat(row.find("absent")).isEmpty();
    assertThatThrownBy(() -> row.getLong("absent")).hasMessageContaining("is NULL");
    assertThatThrownBy(() -> row.getInt("half")).hasMessageContainingAll("half", "fraction");
    assertThatThrownBy(() -> row.getBytes("word")).hasMessageContaining("not a blob");
    assertThatThrownBy(() -> row.isNull("typo")).hasMessageContaining("[absent, half, word]");
  }

  @Test
  void mistakesSayWhatToDo() {
    assertThatThrownBy(db.sql("SELECT 1 AS a, 2 AS a")::rows).hasMessageContaining("AS");
    assertThatThrownBy(() -> db.sql("SELECT ?", 1).bind("a", 1)).hasMessageContaining("one style");
    assertThatThrownBy(db.sql("SELECT 1").local()::watch).hasMessageContaining("leave out");
  }

  @Test
  void readsThePast() {
    declare("past");
    Position first = pay("past-1", 1);
    pay("past-1", 2);
    Rows rows = db.sql("SELECT amount FROM past").at(first).rows();
    assertThat(rows.position()).isEqualTo(first);
    assertThat(rows.single().getInt("amount")).isEqualTo(1);
  }

  @Test
  void incompleteResultsWarnOrFail() {
    declare("broken");
    pay("broken-1", "much");
    assertThatThrownBy(db.sql("SELECT * FROM broken")::rows).isInstanceOf(ProgramException.class);
    Sql query = db.sql("SELECT * FROM broken").allowIncomplete();
    Rows rows = query.timeout(Duration.ofHours(1)).rows();
    assertThat(rows.failed()).isEqualTo(1);
    assertThat(warnings)
        .isEqualTo(rows.warnings())
        .extracting(Warning::kind)
        .containsExactly("incomplete");
    try (Watch watch = query.failOnWarning().watch()) {
      assertThatThrownBy(watch.iterator()::hasNext).isInstanceOf(ProgramException.class);
      assertThatThrownBy(watch.iterator()::hasNext).isInstanceOf(ProgramException.class);
    }
  }

  @Test
  void watchReportsEachChangeAndEachWarningOnce() {
    declare("live");
    pay("live-0", "much");
    try (Watch watch = db.sql("SELECT amount FROM live").allowIncomplete().watch()) {
      Iterator<Rows> results = watch.iterator();
      assertThat(results.next()).isEmpty();
      pay("live-1", 5);
      assertThat(results.next().single().getInt("amount")).isEqualTo(5);
      pay("live-1", 5);
      pay("live-1", 6);
      assertThat(results.next().single().getInt("amount")).isEqualTo(6);
    }
    assertThat(warnings).hasSize(1);
  }

  @Test
  void watchOutlastsFailure() {
    db.definitions()
        .declareView(
            "stop", "{view: stop, category: stop, history: false, columns: {amount: decimal}}");
    pay("stop-1", 5);
    try (Watch watch = db.sql("SELECT amount FROM stop").watch()) {
      Iterator<Rows> results = watch.iterator();
      assertThat(results.next().error()).isEmpty();
      pay("stop-2", "much");
      Rows stopped = results.next();
      assertThatThrownBy(stopped::size).isSameAs(stopped.error().orElseThrow());
      db.streams().delete("stop-2");
      assertThat(results.next()).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherThreadEndsTheWatch(boolean byClosingTheClient) throws Exception {
    Watch watch = db.sql("SELECT 1").watch();
    assertThat(watch.iterator().next()).hasSize(1);
    FutureTask<Boolean> more = new FutureTask<>(watch.iterator()::hasNext);
    Thread reader = new Thread(more);
    reader.start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                Stream.of(reader.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("readSome")));
    AutoCloseable target = byClosingTheClient ? db : watch;
    target.close();
    assertThat(more.get()).isFalse();
  }

  @Test
  void interruptedWatchThrows() {
    try (Watch watch = db.sql("SELECT 1").watch()) {
      assertThat(watch.iterator().next()).hasSize(1);
      Thread.currentThread().interrupt();
      assertThatThrownBy(watch.iterator()::hasNext).isInstanceOf(CancellationException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void valuesThatAreTooDeepFailClearly() {

    String data = "{\"tree\":" + "[".repeat(499) + "]".repeat(499) + "}";
    db.append(NewEvent.of("deep-1", "Grown", Json.parse(data)));
    assertThatThrownBy(db.sql("SELECT data FROM events WHERE stream = 'deep-1'")::rows)
        .isInstanceOf(TooLargeException.class);
  }

  private void declare(String name) {
    db.definitions()
        .declareView(
            name,
            "{view: %s, category: %s, columns: {amount: decimal, paid: boolean, due: time}}"
                .formatted(name, name));
  }

  private Position pay(String stream, Object amount) {
    return db.append(
            NewEvent.of(
                stream,
                "Paid",
                Json.of(Map.of("amount", amount, "paid", true, "due", Instant.EPOCH))))
        .position();
  }
}

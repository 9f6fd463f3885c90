package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.logOf;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.PartialRepeatException;
import io.github.firndb.testing.FirnExtension;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.StorageEngineBackedEventStore;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.EmptyApplicationContext;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.core.unitofwork.ProcessingLifecycle;
import org.axonframework.messaging.core.unitofwork.SimpleUnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.TransactionalUnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.UnitOfWork;
import org.axonframework.messaging.core.unitofwork.UnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.transaction.Transaction;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.SimpleEventBus;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingAppendTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final FirnEventStorageEngine engine =
      new FirnEventStorageEngine(server.client(), CONVERTER, newPrefix());
  private final EventStore store =
      new StorageEngineBackedEventStore(engine, new SimpleEventBus(), event -> Set.of(account(1)));
  private final UnitOfWorkFactory units =
      new SimpleUnitOfWorkFactory(EmptyApplicationContext.INSTANCE);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sqlCommitsOnlyWithTheAppend(boolean conflict) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:")) {
      var sql = new SqlTransaction(connection, Thread.currentThread());
      sql.execute("CREATE TABLE payouts (amount INT)");
      connection.setAutoCommit(false);
      UnitOfWork unit = new TransactionalUnitOfWorkFactory(() -> sql, units).create();
      unit.onInvocation(
          context ->
              load(context, 1)
                  .thenRun(
                      () -> {
                        sql.execute("INSERT INTO payouts VALUES (5)");
                        publish(context, "ours");
                        if (conflict) {
                          append(engine, newEvent("theirs", account(1)));
                        }
                      }));

      if (conflict) {
        assertRejected(() -> unit.execute().join());
      } else {
        unit.execute().join();
      }
      connection.rollback();
      assertThat(sql.execute("DELETE FROM payouts")).isEqualTo(conflict ? 0 : 1);
      assertThat(stored()).containsExactly(conflict ? "theirs" : "ours");
    }
  }

  @Test
  void storesNothingIfThePreparationFails() {
    assertThatThrownBy(
            () ->
                run(
                    context -> {
                      publish(context, "a");
                      context.onPrepareCommit(
                          _ -> CompletableFuture.failedFuture(new SQLException()));
                    }))
        .hasCauseInstanceOf(SQLException.class);

    assertThat(stored()).isEmpty();
  }

  @Test
  void storesWhatSubscribersPublishDuringThePreparation() {
    store.subscribe(
        (events, context) -> {
          if ("cause".equals(events.getFirst().payload())) {
            publish(context, "effect");
          }
          return CompletableFuture.completedFuture(true);
        });
    run(context -> publish(context, "cause"));

    assertThat(stored()).containsExactly("cause", "effect");
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMMIT", "AFTER_COMMIT"})
  void publishingTooLateThrows(ProcessingLifecycle.DefaultPhases phase) {
    Consumer<ProcessingContext> late =
        context ->
            assertThatThrownBy(() -> publish(context, "late"))
                .isInstanceOf(IllegalStateException.class);
    run(context -> context.runOn(phase, late));
    run(
        context -> {
          publish(context, "early");
          context.runOn(phase, late);
        });

    assertThat(stored()).containsExactly("early");
  }

  @Test
  void failsTheUnitOfWorkIfItsEventsGrowAfterTheAppend() {
    List<TaggedEventMessage<?>> events = new ArrayList<>(List.of(newEvent("early")));
    Consumer<ProcessingContext> handler =
        context -> {
          engine.appendEvents(AppendCondition.none(), context, events).join();
          context.runOnAfterCommit(_ -> events.add(newEvent("late")));
        };

    assertThatThrownBy(() -> run(handler)).hasMessageContaining("is not stored");
  }

  @Test
  void guardsEntitiesThatAreLoadedDuringThePreparation() {
    assertRejected(
        () ->
            run(
                context -> {
                  publish(context, "cause");
                  context.runOnPrepareCommit(
                      _ -> {
                        load(context, 2).join();
                        append(engine, newEvent("theirs", account(2)));
                        publish(context, "effect");
                      });
                }));

    assertThat(stored()).isEmpty();
  }

  @Test
  void guardsAnEntityThatChangesBeforeTheNextIsLoaded() {
    assertRejected(
        () ->
            run(
                context -> {
                  load(context, 1).join();
                  append(engine, newEvent("theirs", account(1)));
                  load(context, 2).join();
                  publish(context, "ours");
                }));
  }

  @Test
  void guardsMoreCriteriaThanFitOneQuery() {
    EventCriteria many = accounts(513);
    ConsistencyMarker start = source(engine, account(0)).unchanged().consistencyMarker();
    AppendCondition unchanged = AppendCondition.withCriteria(many).withMarker(start);
    append(engine, unchanged, newEvent("unrelated", account(513)));
    Set<Tag> last = List.copyOf(many.flatten()).getLast().tags();
    append(engine, unchanged, newEvent("theirs", last.toArray(Tag[]::new)));

    assertRejected(() -> append(engine, unchanged, newEvent("ours")));
  }

  @Test
  void anyEventCountsAmongAlternatives() {
    EventCriteria criteria = EventCriteria.either(accounts(1), EventCriteria.havingAnyTag());
    append(engine, newEvent("a", account(7)));

    assertThat(source(engine, criteria).events()).hasSize(1);
    assertRejected(() -> append(engine, AppendCondition.withCriteria(criteria), newEvent("b")));
  }

  @Test
  void limitsAreNotConflicts() {
    assertThatThrownBy(() -> source(engine, accounts(257))).hasMessageContaining("at most 256");
    assertThatThrownBy(
            () -> append(engine, AppendCondition.withCriteria(accounts(4097)), newEvent("a")))
        .hasCauseInstanceOf(FirnException.class)
        .hasMessageFindingMatch("4,?096");
  }

  @Test
  void reportsFailureOutsideUnitsOfWork() {
    List<EventMessage> tooMany =
        Stream.<EventMessage>generate(() -> newEvent("a").event()).limit(4097).toList();

    assertThatThrownBy(() -> store.publish(null, tooMany).join()).hasMessageFindingMatch("4,?096");
    assertThat(stored()).isEmpty();
  }

  @Test
  void theCommitThatAxon502CallsThrowsOutsideUnitsOfWork() {
    append(engine, newEvent("theirs", account(1)));
    var empty = AppendCondition.withCriteria(accounts(2));
    var transaction = (PendingAppend) engine.appendEvents(empty, null, newEvent("ours")).join();

    assertThatThrownBy(transaction::commit)
        .hasCauseInstanceOf(AppendEventsTransactionRejectedException.class);
  }

  @Test
  void reportsMessagesThatArePublishedAgain() {
    TaggedEventMessage<?> event = newEvent("a", account(1));
    String id = event.event().identifier();
    assertThat(logOf(() -> append(engine, event))).isEmpty();

    assertThat(logOf(() -> append(engine, event)))
        .singleElement(STRING)
        .contains("WARNING", id, "new identifier");
    // Another instance can tell this from its own retry only if it has loaded an entity.
    AppendCondition loaded = source(engine, account(1)).unchanged();
    assertThat(logOf(() -> append(engine.withErasableTags(), loaded, event)))
        .singleElement(STRING)
        .contains("WARNING", id);
    assertThat(logOf(() -> append(engine.withErasableTags(), event)))
        .singleElement(STRING)
        .contains("INFO", id);
    assertThat(stored()).containsExactly("a");
  }

  @Test
  void refusesOtherUsesOfAnIdentifier() {
    TaggedEventMessage<?> event = newEvent("a", account(1));
    EventMessage changed = event.event().andMetadata(Map.of("correlationId", "other"));
    TaggedEventMessage<?> next = newEvent("b", account(1));
    append(engine, event);

    assertThatThrownBy(() -> append(engine, new GenericTaggedEventMessage<>(changed, event.tags())))
        .hasCauseInstanceOf(IdReusedException.class);
    assertThatThrownBy(() -> append(engine, event, next))
        .hasCauseInstanceOf(PartialRepeatException.class);
    assertThatThrownBy(() -> append(engine, next, next))
        .hasMessageContaining(next.event().identifier());
    assertThat(stored()).containsExactly("a");

    append(engine, new GenericTaggedEventMessage<>(event.event(), Set.of(account(2))));
    assertThat(source(engine, account(2)).events()).hasSize(1);
  }

  @Test
  void sendsNothingAfterRollback() {
    var transaction =
        engine.appendEvents(AppendCondition.none(), null, newEvent("a", account(1))).join();
    transaction.rollback(null);

    assertThatThrownBy(() -> transaction.commit(null).join()).hasMessageContaining("rolled back");
    assertThat(stored()).isEmpty();
  }

  private void run(Consumer<ProcessingContext> handler) {
    UnitOfWork unit = units.create();
    unit.runOnInvocation(handler);
    unit.execute().join();
  }

  private CompletableFuture<Integer> load(ProcessingContext context, int number) {
    var condition = SourcingCondition.conditionFor(EventCriteria.havingTags(account(number)));
    return store.transaction(context).source(condition).reduce(0, (count, entry) -> count + 1);
  }

  private void publish(ProcessingContext context, String payload) {
    store.transaction(context).appendEvent(newEvent(payload).event());
  }

  private List<String> stored() {
    return texts(source(engine, account(1)).events());
  }

  private static EventCriteria accounts(int count) {
    return EventCriteria.either(
        IntStream.range(0, count)
            .<EventCriteria>mapToObj(i -> EventCriteria.havingTags(account(i)))
            .toList());
  }

  private static void assertRejected(Runnable action) {
    assertThatThrownBy(action::run)
        .hasCauseInstanceOf(AppendEventsTransactionRejectedException.class);
  }

  /** A transaction that is bound to a thread, as Spring's are. */
  private record SqlTransaction(Connection connection, Thread owner) implements Transaction {
    int execute(String sql) {
      assertThat(Thread.currentThread()).isSameAs(owner);
      try (Statement statement = connection.createStatement()) {
        return statement.executeUpdate(sql);
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void commit() {
      execute("COMMIT");
    }

    @Override
    public void rollback() {
      execute("ROLLBACK");
    }
  }
}

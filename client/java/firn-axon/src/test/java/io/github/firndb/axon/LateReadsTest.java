package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.testing.FirnExtension;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.StorageEngineBackedEventStore;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.EmptyApplicationContext;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.core.unitofwork.SimpleUnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.UnitOfWork;
import org.axonframework.messaging.eventhandling.SimpleEventBus;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscribing handler books a seat, and Axon sources without a context, as 5.0.2 to 5.2.3 do. */
class LateReadsTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final int ORDER = 1;
  private static final int SEAT = 2;
  private static final int OTHER_SEAT = 3;

  private final FirnEventStorageEngine engine =
      new FirnEventStorageEngine(server.client(), CONVERTER, newPrefix());
  private final EventStore store =
      new StorageEngineBackedEventStore(
          withoutContext(engine),
          new SimpleEventBus(),
          event -> Set.of(account("ordered".equals(event.payload()) ? ORDER : SEAT)));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void seatIsTakenOnce(boolean loadsOrder) {
    Consumer<ProcessingContext> handler =
        context -> {
          CompletableFuture.runAsync(() -> load(context, SEAT)).join();
          take(SEAT);
          publish(context, "ours");
        };

    assertThatThrownBy(() -> order(loadsOrder, handler))
        .hasCauseInstanceOf(AppendEventsTransactionRejectedException.class);
    assertThat(seat()).containsExactly("theirs");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsOfOtherCommandsCauseNoConflict(boolean loadsOrder) {
    order(
        loadsOrder,
        context -> {
          take(SEAT);
          load(context, SEAT);
          source(engine, EventCriteria.havingAnyTag());
          take(OTHER_SEAT);
          publish(context, "ours");
        });

    assertThat(seat()).containsExactly("theirs", "ours");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void handlerThatOnlyReadsCausesNoConflict(boolean loadsOrder) {
    order(
        loadsOrder,
        context -> {
          load(context, SEAT);
          take(SEAT);
        });

    assertThat(source(engine, account(ORDER)).events()).hasSize(1);
  }

  @Test
  void olderReadOfAnotherCommandCausesNoConflict() {
    take(SEAT);
    take(SEAT);
    var other =
        engine.source(SourcingCondition.conditionFor(EventCriteria.havingTags(account(SEAT))));
    take(SEAT);
    order(
        /* loadsOrder= */ true,
        context -> {
          load(context, SEAT);
          other.reduce(0, (count, entry) -> count + 1).join();
          publish(context, "ours");
        });

    assertThat(seat()).endsWith("ours");
  }

  private void order(boolean loadsOrder, Consumer<ProcessingContext> handler) {
    store.subscribe(
        (events, context) -> {
          if ("ordered".equals(events.getFirst().payload())) {
            handler.accept(context);
          }
          return CompletableFuture.completedFuture(true);
        });
    UnitOfWork unit = new SimpleUnitOfWorkFactory(EmptyApplicationContext.INSTANCE).create();
    unit.runOnInvocation(
        root -> {
          ProcessingContext context = root.withResource(Context.ResourceKey.withLabel("own"), "");
          if (loadsOrder) {
            load(context, ORDER);
          }
          publish(context, "ordered");
        });
    unit.execute().join();
  }

  private void take(int seat) {
    append(engine, source(engine, account(seat)).unchanged(), newEvent("theirs", account(seat)));
  }

  private void load(ProcessingContext context, int number) {
    var condition = SourcingCondition.conditionFor(EventCriteria.havingTags(account(number)));
    store.transaction(context).source(condition).reduce(0, (count, entry) -> count + 1).join();
  }

  private void publish(ProcessingContext context, String payload) {
    store.transaction(context).appendEvent(newEvent(payload).event());
  }

  private List<String> seat() {
    return texts(source(engine, account(SEAT)).events());
  }

  private static EventStorageEngine withoutContext(FirnEventStorageEngine engine) {
    return (EventStorageEngine)
        Proxy.newProxyInstance(
            LateReadsTest.class.getClassLoader(),
            new Class<?>[] {EventStorageEngine.class},
            (proxy, method, arguments) ->
                method.getName().equals("source")
                    ? engine.source((SourcingCondition) arguments[0])
                    : method.invoke(engine, arguments));
  }
}

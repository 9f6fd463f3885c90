package io.github.firndb.axon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Selection;
import io.github.firndb.testing.FirnCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.axonframework.common.configuration.AxonConfiguration;
import org.axonframework.eventsourcing.annotation.EventSourcedEntity;
import org.axonframework.eventsourcing.annotation.EventSourcingHandler;
import org.axonframework.eventsourcing.annotation.EventTag;
import org.axonframework.eventsourcing.annotation.reflection.EntityCreator;
import org.axonframework.eventsourcing.configuration.EventSourcedEntityModule;
import org.axonframework.eventsourcing.configuration.EventSourcingConfigurer;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.messaging.commandhandling.annotation.CommandHandler;
import org.axonframework.messaging.commandhandling.configuration.CommandHandlingModule;
import org.axonframework.messaging.commandhandling.gateway.CommandGateway;
import org.axonframework.messaging.eventhandling.annotation.EventHandler;
import org.axonframework.messaging.eventhandling.annotation.SequencingPolicy;
import org.axonframework.messaging.eventhandling.configuration.EventProcessorModule;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.gateway.EventAppender;
import org.axonframework.messaging.eventhandling.gateway.EventGateway;
import org.axonframework.messaging.eventhandling.sequencing.PropertySequencingPolicy;
import org.axonframework.modelling.annotation.InjectEntity;
import org.axonframework.modelling.annotation.TargetEntityId;
import org.junit.jupiter.api.Test;

/** Runs an Axon application, with commands, an entity and a pooled processor, on three nodes. */
class ApplicationTest {
  private static final int WRITERS = 6;
  private static final List<String> ACCOUNTS = List.of("a", "b", "c");

  record Deposit(@TargetEntityId String account, long cents) {}

  record Deposited(@EventTag String account, long cents, long balance) {}

  @EventSourcedEntity(tagKey = "account")
  static class Account {
    private long balance;

    @EntityCreator
    Account() {}

    @EventSourcingHandler
    void on(Deposited event) {
      balance += event.cents();
    }
  }

  static class Teller {
    @CommandHandler
    void handle(Deposit command, @InjectEntity Account account, EventAppender events) {
      events.append(
          new Deposited(command.account(), command.cents(), account.balance + command.cents()));
    }
  }

  @SequencingPolicy(type = PropertySequencingPolicy.class, parameters = "account")
  static class Statements {
    final Queue<Deposited> lines = new ConcurrentLinkedQueue<>();

    @EventHandler
    void on(Deposited event) {
      lines.add(event);
    }
  }

  private final Statements statements = new Statements();
  private final Queue<Long> confirmed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger amounts = new AtomicInteger();
  private final AtomicBoolean running = new AtomicBoolean(true);

  @Test
  void losesAndDoublesNothingWhenTheLeaderIsKilled() {
    try (FirnCluster cluster = FirnCluster.start()) {
      AxonConfiguration axon = start(cluster.client());
      try {
        for (String account : ACCOUNTS) {
          axon.getComponent(EventGateway.class).publish(null, new Deposited(account, 0, 0)).join();
          confirmed.add(0L);
        }
        depositWhileKillingTheLeader(axon.getComponent(CommandGateway.class), cluster);
        await()
            .atMost(Duration.ofMinutes(2))
            .until(() -> statements.lines.size() >= confirmed.size());
      } finally {
        axon.shutdown();
      }
      assertThat(cluster.client().read(Selection.category("bank")).toList())
          .hasSameSizeAs(confirmed);
      assertThatThrownBy(() -> cluster.run("delete", "bank-account-a"))
          .hasMessageContaining("permanent");
    }

    assertThat(statements.lines)
        .extracting(Deposited::cents)
        .containsExactlyInAnyOrderElementsOf(confirmed);
    // Each command saw all earlier events of its account, and the processor kept their order.
    Map<String, Long> balances = new HashMap<>();
    for (Deposited line : statements.lines) {
      assertThat(line.balance()).isEqualTo(balances.merge(line.account(), line.cents(), Long::sum));
    }
  }

  private AxonConfiguration start(Firn firn) {
    String permanent = "{fold: bank, category: bank, permanent: true, on: {'*': .events += 1}}";
    firn.definitions().declareFold("bank", permanent);

    EventSourcingConfigurer configurer = EventSourcingConfigurer.create();
    configurer.registerEventStorageEngine(
        c -> new FirnEventStorageEngine(firn, c.getComponent(EventConverter.class), "bank-"));

    var processor =
        EventProcessorModule.pooledStreaming("statements")
            .eventHandlingComponents(components -> components.autodetected(c -> statements))
            .customized((c, settings) -> settings.initialSegmentCount(4).tokenClaimInterval(200));
    return configurer
        .registerEntity(EventSourcedEntityModule.autodetected(String.class, Account.class))
        .registerCommandHandlingModule(
            CommandHandlingModule.named("teller")
                .commandHandlers()
                .annotatedCommandHandlingComponent(c -> new Teller()))
        .messaging(m -> m.eventProcessing(e -> e.pooledStreaming(p -> p.processor(processor))))
        .start();
  }

  private void depositWhileKillingTheLeader(CommandGateway commands, FirnCluster cluster) {
    try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
      List<CompletableFuture<Void>> writers =
          Stream.generate(() -> CompletableFuture.runAsync(() -> deposit(commands), threads))
              .limit(WRITERS)
              .toList();
      try {
        awaitMoreDeposits(writers);
        cluster.killLeader();
        awaitMoreDeposits(writers);
      } finally {
        running.set(false);
      }
      writers.forEach(CompletableFuture::join);
    }
  }

  private void awaitMoreDeposits(List<CompletableFuture<Void>> writers) {
    int goal = confirmed.size() + 40;
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> confirmed.size() >= goal || writers.stream().anyMatch(Future::isDone));
  }

  private void deposit(CommandGateway commands) {
    while (running.get()) {
      int cents = amounts.incrementAndGet(); // A unique amount identifies the command.
      try {
        commands
            .send(new Deposit(ACCOUNTS.get(cents % ACCOUNTS.size()), cents), Object.class)
            .join();
        confirmed.add((long) cents);
      } catch (CompletionException e) {
        assertThat(e).hasRootCauseInstanceOf(AppendEventsTransactionRejectedException.class);
      }
    }
  }
}

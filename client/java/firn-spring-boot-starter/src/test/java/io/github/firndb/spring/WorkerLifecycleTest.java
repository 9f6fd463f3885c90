package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.group.Delivery;
import io.github.firndb.group.Group;
import io.github.firndb.group.Handler;
import io.github.firndb.group.ParkException;
import io.github.firndb.group.RetryAfterException;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class WorkerLifecycleTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String name = "g" + UUID.randomUUID().toString().replace("-", "");
  private final EmbeddedDatabase database =
      new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).setName(name).build();
  private final JdbcTemplate jdbc = new JdbcTemplate(database);

  record Paid(int number) {}

  @EnableTransactionManagement
  static class Transactions {}

  static class Billing {
    private final Handler<Paid> handler;

    Billing(Handler<Paid> handler) {
      this.handler = handler;
    }

    @Transactional(rollbackFor = Exception.class)
    @FirnWorker(group = "${billing.group}", concurrency = "${billing.concurrency:2}")
    void bill(Delivery<Paid> delivery) throws Exception {
      handler.handle(delivery);
    }
  }

  @Test
  void acknowledgesOnlyAfterCommitAndParksAfterRollback() {
    jdbc.execute("CREATE TABLE attempts (attempt INT)");
    pay(1);
    pay(2);
    application(
            delivery -> {
              jdbc.update("INSERT INTO attempts VALUES (?)", delivery.attempt());
              if (delivery.event().data().number() == 2) {
                throw new ParkException("no such customer");
              }
              if (delivery.attempt() == 1) {
                TransactionSynchronizationManager.registerSynchronization(new FailingCommit());
              }
            })
        .run(
            context -> {
              assertThat(firn.groups().waitFor(name)).isOne();
              assertThat(jdbc.queryForList("SELECT * FROM attempts", Integer.class))
                  .containsExactly(2);
            });
  }

  static class Hiding {
    @Bean
    @Lazy
    Object hidden() {
      return new Billing(delivery -> {});
    }
  }

  @Test
  void refusesLazyBeanWhoseTypeHidesItsWorker() {
    var application = Applications.connectedTo(server.url()).withUserConfiguration(Hiding.class);
    application.run(
        context ->
            assertThatThrownBy(() -> context.getBean("hidden"))
                .hasMessageContaining("has no worker"));
    application
        .withPropertyValues("firn.workers.enabled=false")
        .run(context -> assertThat(context.getBean("hidden")).isInstanceOf(Billing.class));
  }

  private static final class FailingCommit implements TransactionSynchronization {
    @Override
    public void beforeCommit(boolean readOnly) {
      throw new RetryAfterException(Duration.ofMillis(1));
    }
  }

  @Test
  void letsLazyBeansHandlersFinishBeforeAnythingCloses() {
    jdbc.execute("CREATE TABLE bills (number INT)");
    pay(1);
    pay(2);
    var entered = new CountDownLatch(2);
    var release = new CountDownLatch(1);
    application(
            delivery -> {
              entered.countDown();
              release.await();
              jdbc.update("INSERT INTO bills VALUES (1)");
            })
        .withInitializer(
            context ->
                context.addBeanFactoryPostProcessor(
                    new LazyInitializationBeanFactoryPostProcessor()))
        .run(
            context -> {
              entered.await();
              WorkerLifecycle workers = context.getBean(WorkerLifecycle.class);
              var closing = CompletableFuture.runAsync(context::close);
              await().atMost(Duration.ofMinutes(1)).until(() -> !workers.isRunning());
              assertThat(closing).isNotDone();
              release.countDown();
              closing.get();
            });
    assertThat(firn.groups().waitFor(name)).isZero();
  }

  @Test
  void abandonsHandlersThatOutlastTheShutdownPhase() throws InterruptedException {
    var entered = new CountDownLatch(1);
    var interrupted = new CountDownLatch(1);
    pay(1);
    application(
            delivery -> {
              entered.countDown();
              try {
                interrupted.await();
              } catch (InterruptedException e) {
                interrupted.countDown();
              }
            })
        .run(
            context -> {
              context.getBean(DefaultLifecycleProcessor.class).setTimeoutPerShutdownPhase(1);
              entered.await();
            });
    interrupted.await();
    assertThat(firn.groups().outstanding(name + "-1").groups().get(0).events()).hasSize(1);
  }

  @Test
  void stopsAndStartsAgain() {
    List<Paid> handled = new CopyOnWriteArrayList<>();
    application(delivery -> handled.add(delivery.event().data()))
        .run(
            context -> {
              context.stop();
              pay(1);
              assertThat(firn.groups().outstanding(name + "-1").groups().get(0).events())
                  .hasSize(1);
              assertThat(handled).isEmpty();
              context.start();
              firn.groups().waitFor(name);
              assertThat(handled).containsExactly(new Paid(1));
            });
  }

  @Test
  void declaresNothingIfSwitchedOffOrInvalid() {
    var application = application(delivery -> {});
    application
        .withPropertyValues("firn.workers.enabled=false")
        .run(context -> assertThat(context.getBean(WorkerLifecycle.class).isRunning()).isFalse());
    application
        .withPropertyValues("billing.concurrency=many")
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("Billing.bill has the concurrency"));
    assertThatThrownBy(() -> firn.groups().waitFor(name)).isInstanceOf(NotFoundException.class);
  }

  @Test
  void failsTheStartIfTheGroupFollowsOtherEvents() {
    firn.groups().declare(Group.named(name).category("other"));
    application(delivery -> {})
        .run(
            context ->
                assertThat(context).getFailure().hasCauseInstanceOf(AlreadyExistsException.class));
  }

  private void pay(int number) {
    firn.append(NewEvent.of(name + "-" + number, new Paid(number)));
  }

  private ApplicationContextRunner application(Handler<Paid> handler) {
    return Applications.connectedTo(server.url())
        .withPropertyValues("billing.group=" + name)
        .withUserConfiguration(Transactions.class)
        .withBean(
            "database",
            EmbeddedDatabase.class,
            () -> database,
            bean -> bean.setDestroyMethodName("shutdown"))
        .withBean(
            DataSourceTransactionManager.class,
            () -> new DataSourceTransactionManager(database),
            bean -> bean.setDependsOn("database"))
        .withBean(Group.class, () -> Group.named(name).category(name))
        .withBean(Billing.class, () -> new Billing(handler));
  }
}

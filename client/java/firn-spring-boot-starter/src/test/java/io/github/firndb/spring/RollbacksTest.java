package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Payload;
import io.github.firndb.group.Delivery;
import java.io.IOException;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AbstractAutoProxyCreator;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@ExtendWith(OutputCaptureExtension.class)
class RollbacksTest {
  private final EmbeddedDatabase database =
      new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @EnableTransactionManagement
  static class Transactions {}

  static class Failing {
    @Autowired @Nullable JdbcTemplate jdbc;

    /** Throws a checked exception without declaring it, as Kotlin and Lombok do. */
    @SuppressWarnings("unchecked")
    <E extends Exception> void insertAndFail() throws E {
      assertThat(jdbc).isNotNull();
      jdbc.update("INSERT INTO attempts VALUES (1)");
      throw (E) new IOException("the printer is off");
    }
  }

  static class Undeclared extends Failing {
    @Transactional
    @FirnWorker(group = "g")
    public void on(@Nullable Delivery<Payload> delivery) {
      insertAndFail();
    }
  }

  static class Declared extends Failing {
    @Transactional
    @FirnWorker(group = "g")
    public void on(Delivery<Payload> delivery) throws IOException {
      insertAndFail();
    }
  }

  interface Listener<E> {
    void on(Delivery<E> delivery);
  }

  static class BehindInterface extends Failing implements Listener<Payload> {
    @Override
    @Transactional
    @FirnWorker(group = "g")
    public void on(Delivery<Payload> delivery) {
      insertAndFail();
    }
  }

  static class ChoosesToCommit extends Failing {
    @Transactional(noRollbackFor = IOException.class)
    @FirnWorker(group = "g")
    public void on(Delivery<Payload> delivery) throws IOException {
      insertAndFail();
    }
  }

  static class Service extends Failing {
    @Transactional
    public void fail() {
      insertAndFail();
    }

    @Transactional
    public void succeed() {
      assertThat(jdbc).isNotNull();
      jdbc.update("INSERT INTO attempts VALUES (1)");
    }
  }

  record CallsFailingService(Service service) {
    @FirnWorker(group = "g")
    public void on(Delivery<Payload> delivery) {
      service.fail();
    }
  }

  record FailsAfterService(Service service) {
    @FirnWorker(group = "g")
    public void on(Delivery<Payload> delivery) throws IOException {
      service.succeed();
      throw new IOException("the printer is off");
    }
  }

  @AfterEach
  void close() {
    context.close();
    database.shutdown();
  }

  @ParameterizedTest
  @ValueSource(classes = {Undeclared.class, Declared.class, BehindInterface.class})
  void rollsBackAfterCheckedException(Class<?> bean) {
    start(bean);
    assertThat(rowsAfterAttempt()).isZero();
    assertThat(rowsAfterAttempt()).as("after the workers start again").isZero();
  }

  @Test
  void obeysNoRollbackFor(CapturedOutput output) {
    start(ChoosesToCommit.class);
    assertThat(rowsAfterAttempt()).isOne();
    assertThat(output).doesNotContain("has committed");
  }

  @Test
  void leavesTheApplicationsOwnCallsAlone() {
    start(Undeclared.class);
    assertThat(rowsAfterAttempt()).isZero();
    assertThatThrownBy(() -> context.getBean(Undeclared.class).on(null))
        .hasRootCauseInstanceOf(IOException.class);
    assertThat(rows()).isOne();
  }

  @Test
  void reportsCommitThatItCannotPrevent(CapturedOutput output) {
    freezeProxies();
    start(Undeclared.class);
    assertThat(rowsAfterAttempt()).isOne();
    assertThat(output).contains("Undeclared.on has committed after IOException", "rollbackFor");
  }

  @Test
  void commitsWhenOtherAdviceHasCaughtTheException() throws Exception {
    start(Declared.class);
    MethodInterceptor fallback =
        call -> {
          try {
            return call.proceed();
          } catch (IOException e) {
            return null;
          }
        };
    ((Advised) context.getBean(Declared.class)).addAdvice(fallback);
    attempt();
    assertThat(rows()).isOne();
  }

  @Test
  void reportsCommitOfAnotherBean(CapturedOutput output) {
    context.register(Service.class);
    start(CallsFailingService.class);
    assertThat(rowsAfterAttempt()).isOne();
    assertThat(output).contains("Service.fail has committed after IOException", "rollbackFor");
  }

  @Test
  void isQuietAboutStepThatHasSucceeded(CapturedOutput output) {
    context.register(Service.class);
    start(FailsAfterService.class);
    assertThat(rowsAfterAttempt()).isOne();
    assertThat(output).doesNotContain("has committed");
  }

  @Test
  void refusesDeclaredCommitThatItCannotPrevent() {
    freezeProxies();
    start(Declared.class);
    assertThatThrownBy(this::attempt).hasMessageContaining("would commit after IOException");
  }

  private void freezeProxies() {
    context.addBeanFactoryPostProcessor(
        beans -> beans.getBean(AbstractAutoProxyCreator.class).setFrozen(true));
  }

  private void start(Class<?> bean) {
    jdbc.execute("CREATE TABLE attempts (attempt INT)");
    context.registerBean(JdbcTemplate.class, () -> jdbc);
    context.registerBean(
        DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(database));
    context.register(Transactions.class, bean);
    context.refresh();
  }

  @SuppressWarnings("NullAway") // the methods ignore their delivery
  private void attempt() throws Exception {
    WorkerMethod.findAll(context.getBeanFactory()).get(0).handle(null);
  }

  private int rowsAfterAttempt() {
    assertThatThrownBy(this::attempt).hasStackTraceContaining("the printer is off");
    return rows();
  }

  private int rows() {
    return jdbc.queryForList("SELECT * FROM attempts").size();
  }
}

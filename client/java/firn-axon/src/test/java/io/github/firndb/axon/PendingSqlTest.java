package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.texts;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.testing.FirnExtension;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Transient;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.eventsourcing.eventstore.StorageEngineBackedEventStore;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.EmptyApplicationContext;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.core.unitofwork.SimpleUnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.TransactionalUnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.UnitOfWork;
import org.axonframework.messaging.core.unitofwork.UnitOfWorkFactory;
import org.axonframework.messaging.core.unitofwork.transaction.Transaction;
import org.axonframework.messaging.core.unitofwork.transaction.TransactionManager;
import org.axonframework.messaging.eventhandling.SimpleEventBus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Keeps addresses unique with a table that Hibernate writes. */
class PendingSqlTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();
  @AutoClose static final EntityManagerFactory database = newDatabase();

  private final FirnEventStorageEngine engine =
      new FirnEventStorageEngine(server.client(), CONVERTER, newPrefix());
  private final EventStore store =
      new StorageEngineBackedEventStore(engine, new SimpleEventBus(), event -> Set.of(account(1)));
  private final UnitOfWorkFactory units =
      new SimpleUnitOfWorkFactory(EmptyApplicationContext.INSTANCE);
  private final EntityManager entities =
      SharedEntityManagerCreator.createSharedEntityManager(database);
  private final PlatformTransactionManager jpa = new JpaTransactionManager(database);
  private final String address = UUID.randomUUID() + "@example.com";

  @Entity(name = "Registration")
  static class Registration {
    @Id UUID id = UUID.randomUUID();

    @Column(unique = true)
    String address = "";

    @Transient Runnable callback = () -> {};

    @PostPersist
    @PreUpdate
    @PostUpdate
    void changed() {
      callback.run();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entityCallbacksMayPublish(boolean inUnitOfWork) {
    var registration = new Registration();
    registration.address = address;
    registration.callback =
        inUnitOfWork
            ? () -> run(jpa, context -> publish(context, "a"))
            : () -> store.publish(null, List.of(newEvent("a").event())).join();
    new TransactionTemplate(jpa)
        .executeWithoutResult(
            status -> {
              entities.persist(registration);
              entities.flush();
              registration.address += ".org";
            });

    assertThat(stored()).containsExactly("a", "a", "a");
    assertThat(entities.find(Registration.class, registration.id).address).endsWith(".org");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsOfRollbackThatItCannotForesee(boolean inUnitOfWork) {
    Consumer<TransactionStatus> service =
        status -> {
          status.setRollbackOnly();
          if (inUnitOfWork) {
            run(jpa, context -> publish(context, "a"));
          } else {
            store.publish(null, List.of(newEvent("a").event())).join();
          }
        };

    assertThat(Fixtures.logOf(() -> new TransactionTemplate(jpa).executeWithoutResult(service)))
        .singleElement()
        .asString()
        .contains("WARNING", "the events stay");
    assertThat(stored()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedCommandStoresNoEvent(boolean endsOnAnotherThread) {
    store.subscribe(
        (events, context) -> {
          register(entities);
          return endsOnAnotherThread
              ? CompletableFuture.runAsync(() -> {}, task -> new Thread(task).start())
              : CompletableFuture.completedFuture(true);
        });
    run(jpa, context -> publish(context, "first"));

    assertThatThrownBy(() -> run(jpa, context -> publish(context, "second")))
        .hasCauseInstanceOf(DataIntegrityViolationException.class);
    assertThat(stored()).containsExactly("first");
  }

  @Test
  void flushesOutsideUnitsOfWork() {
    Consumer<TransactionStatus> service =
        status -> {
          register(entities);
          store.publish(null, List.of(newEvent("a").event())).join();
        };
    new TransactionTemplate(jpa).executeWithoutResult(service);

    assertThatThrownBy(() -> new TransactionTemplate(jpa).executeWithoutResult(service))
        .hasCauseInstanceOf(DataIntegrityViolationException.class);
    assertThat(stored()).containsExactly("a");
  }

  @Test
  void flushesOtherSynchronizations() {
    var refusing =
        new TransactionSynchronization() {
          @Override
          public void flush() {
            throw new DataIntegrityViolationException("taken");
          }
        };
    Consumer<ProcessingContext> handler =
        context -> {
          TransactionSynchronizationManager.registerSynchronization(refusing);
          publish(context, "a");
        };

    assertThatThrownBy(() -> run(jpa, handler)).hasMessageContaining("taken");
    assertThat(stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionThatCanOnlyRollBackStoresNoEvent(boolean usesJpa) {
    PlatformTransactionManager manager = usesJpa ? jpa : newJdbcManager();
    Consumer<ProcessingContext> handler =
        context -> {
          new TransactionTemplate(manager).executeWithoutResult(TransactionStatus::setRollbackOnly);
          publish(context, "a");
        };

    assertThatThrownBy(() -> run(manager, handler)).hasMessageContaining("rollback-only");
    assertThat(stored()).isEmpty();
  }

  @Test
  void leavesReadOnlyTransactionsAlone() {
    new TransactionTemplate(jpa).executeWithoutResult(status -> register(entities));
    var readOnly = new TransactionTemplate(jpa);
    readOnly.setReadOnly(true);
    readOnly.executeWithoutResult(
        status -> {
          register(entities);
          run(jpa, context -> publish(context, "a"));
        });

    assertThat(stored()).containsExactly("a");
  }

  @Test
  void leavesEntityManagersOutsideTheTransactionAlone() {
    run(
        newJdbcManager(),
        context -> {
          assertThat(entities.find(Registration.class, UUID.randomUUID())).isNull();
          publish(context, "a");
        });

    assertThat(stored()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void publishesAfterTheTransaction(boolean rollsBack) {
    var listener =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            store.publish(null, List.of(newEvent("committed").event())).join();
          }

          @Override
          public void afterCompletion(int status) {
            store.publish(null, List.of(newEvent("ended").event())).join();
          }
        };
    TransactionStatus transaction = jpa.getTransaction(null);
    TransactionSynchronizationManager.registerSynchronization(listener);
    register(entities);
    if (rollsBack) {
      jpa.rollback(jpa.getTransaction(null));
      jpa.rollback(transaction);
    } else {
      jpa.commit(transaction);
    }

    assertThat(stored()).isEqualTo(rollsBack ? List.of("ended") : List.of("committed", "ended"));
  }

  /** Has the shape of the resource that Axon 5.0.2 and later put into the context. */
  public record EntityManagerExecutor(EntityManager entities) {
    public <R> CompletableFuture<R> apply(Function<EntityManager, R> function) {
      return CompletableFuture.completedFuture(function.apply(entities));
    }
  }

  @Test
  void flushesAxonsEntityManagerWithoutSpring() {
    try (EntityManager own = database.createEntityManager()) {
      own.getTransaction().begin();
      register(own);
      register(own);
      Supplier<Object> executor = () -> new EntityManagerExecutor(own);
      UnitOfWork unit = units.create();
      unit.runOnInvocation(
          context -> {
            context.putResource(Context.ResourceKey.withLabel("EntityManagerExecutor"), executor);
            publish(context, "a");
          });

      assertThatThrownBy(() -> unit.execute().join())
          .hasCauseInstanceOf(PersistenceException.class);
      own.getTransaction().rollback();
    }
    assertThat(stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(spring|jakarta.persistence)-.*",
        "spring-.*",
        "spring-orm-.*",
        "jakarta.persistence-.*",
        "(spring-orm|jakarta.persistence)-.*"
      })
  void needsNeitherSpringNorJpa(String absentJars) throws Exception {
    List<URL> urls = new ArrayList<>();
    String[] entries = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    for (String entry : entries) {
      if (!String.valueOf(Path.of(entry).getFileName()).matches(absentJars)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    assertThat(urls).hasSizeLessThan(entries.length);
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      ((Runnable) loader.loadClass(Flush.class.getName()).getConstructor().newInstance()).run();
    }
  }

  /** Flushes a unit of work, in a Spring transaction if that is on the class path. */
  public static final class Flush implements Runnable {
    @Override
    public void run() {
      UnitOfWork unit = new SimpleUnitOfWorkFactory(EmptyApplicationContext.INSTANCE).create();
      unit.runOnInvocation(PendingSql::flush);
      if (getClass().getResource("/org/springframework/transaction/TransactionStatus.class")
          == null) {
        unit.execute().join();
        return;
      }
      TransactionSynchronizationManager.initSynchronization();
      TransactionSynchronizationManager.setActualTransactionActive(true);
      TransactionSynchronizationManager.bindResource("key", "value");
      try {
        unit.execute().join();
      } finally {
        TransactionSynchronizationManager.unbindResource("key");
        TransactionSynchronizationManager.clear();
      }
    }
  }

  private void register(EntityManager manager) {
    var registration = new Registration();
    registration.address = address;
    manager.persist(registration);
  }

  private void run(PlatformTransactionManager manager, Consumer<ProcessingContext> handler) {
    UnitOfWork unit = new TransactionalUnitOfWorkFactory(new Adapter(manager), units).create();
    unit.runOnInvocation(handler);
    unit.execute().join();
  }

  private void publish(ProcessingContext context, String payload) {
    store.transaction(context).appendEvent(newEvent(payload).event());
  }

  private List<String> stored() {
    return texts(source(engine, account(1)).events());
  }

  private static PlatformTransactionManager newJdbcManager() {
    return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
  }

  private static EntityManagerFactory newDatabase() {
    var bean = new LocalContainerEntityManagerFactoryBean();
    bean.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:addresses;DB_CLOSE_DELAY=-1"));
    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    bean.setManagedTypes(PersistenceManagedTypes.of(Registration.class.getName()));
    bean.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
    bean.afterPropertiesSet();
    return requireNonNull(bean.getObject());
  }

  /** Stands in for the transaction manager of Axon's Spring extension. */
  private record Adapter(PlatformTransactionManager manager) implements TransactionManager {
    @Override
    public Transaction startTransaction() {
      TransactionStatus status = manager.getTransaction(null);
      return new Transaction() {
        @Override
        public void commit() {
          manager.commit(status);
        }

        @Override
        public void rollback() {
          if (!status.isCompleted()) {
            manager.rollback(status);
          }
        }
      };
    }

    @Override
    public boolean requiresSameThreadInvocations() {
      return true;
    }
  }
}

package io.github.firndb.axon;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityTransaction;
import jakarta.persistence.TransactionRequiredException;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs the SQL that JPA holds back until the commit, so that a refusal comes before the append.
 *
 * <p>Spring and JPA are optional, so each has a nested class that is loaded only if it is present.
 */
final class PendingSql {
  private static final boolean HAS_JPA = hasClass("jakarta.persistence.EntityManager");
  private static final boolean HAS_SPRING =
      hasClass("org.springframework.transaction.TransactionStatus");
  private static final boolean HAS_SPRING_JPA =
      HAS_JPA && hasClass("org.springframework.orm.jpa.EntityManagerHolder");

  /** The classes through which Hibernate and EclipseLink call an entity's callbacks. */
  private static final Pattern CALLBACK_CALLERS =
      Pattern.compile(
          "org\\.hibernate\\.(action|(jpa\\.)?event)\\..*"
              + "|org\\.eclipse\\.persistence\\.descriptors\\.DescriptorEventManager");

  private PendingSql() {}

  /** Flushes the transaction of this thread, or else that of the context. */
  static void flush(@Nullable ProcessingContext context) {
    if (HAS_SPRING && Spring.isInTransaction()) {
      Spring.flush();
    } else if (HAS_JPA && context != null) {
      Jpa.flush(context);
    }
  }

  /** Runs the action if this thread is in a transaction of Spring that then does not commit. */
  static void unlessCommitted(Runnable action) {
    if (HAS_SPRING && Spring.isInTransaction()) {
      Spring.unlessCommitted(action);
    }
  }

  /** The provider may then be flushing, and would run its statements and callbacks again. */
  private static boolean isInEntityCallback() {
    return HAS_JPA
        && StackWalker.getInstance()
            .walk(all -> all.anyMatch(f -> CALLBACK_CALLERS.matcher(f.getClassName()).matches()));
  }

  private static boolean hasClass(String name) {
    try {
      Class.forName(name, /* initialize= */ false, PendingSql.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }

  private static IllegalStateException rollbackOnly() {
    return new IllegalStateException(
        "the events are not stored, because the SQL transaction is marked as rollback-only;"
            + " look for an exception that was caught earlier, or publish outside the transaction");
  }

  private static final class Spring {
    static boolean isInTransaction() {
      return TransactionSynchronizationManager.isActualTransactionActive()
          && TransactionSynchronizationManager.isSynchronizationActive();
    }

    static void unlessCommitted(Runnable action) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
              if (status != STATUS_COMMITTED) {
                action.run();
              }
            }
          });
    }

    static void flush() {
      if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()
          || isInEntityCallback()) {
        return;
      }
      TransactionSynchronizationManager.getResourceMap().forEach(Spring::flush);
      TransactionSynchronizationManager.getSynchronizations().forEach(Spring::flush);
    }

    /** JpaTransactionManager binds its entity manager, but registers no synchronization for it. */
    private static void flush(Object factory, Object resource) {
      if (resource instanceof ResourceHolderSupport holder && holder.isRollbackOnly()) {
        throw rollbackOnly();
      }
      if (HAS_SPRING_JPA) {
        SpringJpa.flush(factory, resource);
      }
    }

    private static void flush(TransactionSynchronization synchronization) {
      try {
        synchronization.flush();
      } catch (RuntimeException e) {
        // An entity manager that only reads beside the transaction has nothing to commit.
        if (!(HAS_JPA && e.getCause() instanceof TransactionRequiredException)) {
          throw e;
        }
      }
    }
  }

  private static final class SpringJpa {
    static void flush(Object factory, Object resource) {
      try {
        if (resource instanceof EntityManagerHolder holder) {
          Jpa.flush(holder.getEntityManager());
        }
      } catch (RuntimeException e) {
        // The caller gets the exception that the commit would have thrown.
        if (factory instanceof EntityManagerFactoryInfo info && info.getJpaDialect() != null) {
          throw DataAccessUtils.translateIfNecessary(e, info.getJpaDialect());
        }
        throw e;
      }
    }
  }

  private static final class Jpa {
    /** Axon 5.0.1 lacks this resource, and later releases keep its key in different packages. */
    static void flush(ProcessingContext context) {
      context
          .resources()
          .forEach(
              (key, resource) -> {
                if (resource instanceof Supplier<?> executor
                    && key.toString().endsWith("[EntityManagerExecutor]")
                    && !isInEntityCallback()) {
                  flush(entityManagerOf(executor.get()));
                }
              });
    }

    static void flush(EntityManager entities) {
      EntityTransaction transaction;
      try {
        transaction = entities.getTransaction();
      } catch (IllegalStateException managedByContainer) {
        if (entities.isJoinedToTransaction()) {
          entities.flush();
        }
        return;
      }
      if (transaction.isActive()) {
        if (transaction.getRollbackOnly()) {
          throw rollbackOnly();
        }
        entities.flush();
      }
    }

    /** Calls {@code executor.apply(entities -> entities)}. */
    private static EntityManager entityManagerOf(Object executor) {
      try {
        for (Method method : executor.getClass().getMethods()) {
          if (method.getName().equals("apply")) {
            Object identity =
                MethodHandleProxies.asInterfaceInstance(
                    method.getParameterTypes()[0], MethodHandles.identity(Object.class));
            return (EntityManager)
                ((CompletableFuture<?>) method.invoke(executor, identity)).join();
          }
        }
        throw new NoSuchMethodException("apply");
      } catch (ReflectiveOperationException e) {
        throw AxonVersions.incompatible("EntityManagerExecutor.apply() failed", e);
      }
    }
  }
}

package io.github.firndb.spring;

import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** Notices when Spring commits a transaction whose method has thrown, in any bean. */
final class FailureCommits implements TransactionExecutionListener {
  private static final FailureCommits LISTENER = new FailureCommits();
  private static final ThreadLocal<@Nullable AtomicReference<@Nullable String>> WATCH =
      new ThreadLocal<>();
  private static final Set<String> COMMITTERS =
      Set.of(TransactionAspectSupport.class.getName(), TransactionTemplate.class.getName());

  private FailureCommits() {}

  static void listenTo(ListableBeanFactory beans) {
    for (var manager : beans.getBeansOfType(ConfigurableTransactionManager.class).values()) {
      // A copy, because other threads may be reading the list.
      var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
      if (!listeners.contains(LISTENER)) {
        listeners.add(LISTENER);
        manager.setTransactionExecutionListeners(listeners);
      }
    }
  }

  /** Runs an attempt, and keeps the name of a transaction that it commits in that way. */
  static void watch(WorkerMethod.Attempt attempt, AtomicReference<@Nullable String> committed)
      throws Exception {
    WATCH.set(committed);
    try {
      attempt.run();
    } finally {
      WATCH.remove();
    }
  }

  @Override
  public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
    AtomicReference<@Nullable String> committed = WATCH.get();
    boolean mayHaveWritten = commitFailure == null && !transaction.isReadOnly();
    if (committed != null && mayHaveWritten && followsException()) {
      committed.set(transaction.getTransactionName());
    }
  }

  /** Spring does not tell a listener why it commits, but the method that commits does. */
  private static boolean followsException() {
    return StackWalker.getInstance()
        .walk(frames -> frames.filter(f -> COMMITTERS.contains(f.getClassName())).findFirst())
        .filter(frame -> frame.getMethodName().equals("completeTransactionAfterThrowing"))
        .isPresent();
  }
}

package io.github.firndb.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Rolls back a worker's failed attempts. Spring commits after a checked exception, which Kotlin and
 * Lombok throw without declaring it. It reports the commits that it cannot prevent. Only this class
 * and {@link FailureCommits} touch spring-tx, which is optional.
 */
final class Rollbacks implements WorkerMethod.Caller {
  private static final Log log = LogFactory.getLog(Rollbacks.class);

  /** Is set during an attempt, so that the application's own calls keep Spring's rules. */
  private static final ThreadLocal<@Nullable Rollbacks> ATTEMPT = new ThreadLocal<>();

  private static final MethodInterceptor ADVICE = Rollbacks::markOnFailure;

  private final Method method;
  private final @Nullable TransactionAttribute rules; // null: the method has no transaction

  private Rollbacks(Method method, @Nullable TransactionAttribute rules) {
    this.method = method;
    this.rules = rules;
  }

  static WorkerMethod.Caller of(
      ListableBeanFactory beans, Object bean, Method method, Class<?> type) {
    TransactionAttribute rules =
        beans.getBeansOfType(TransactionAttributeSource.class).values().stream()
            .map(source -> source.getTransactionAttribute(method, type))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    FailureCommits.listenTo(beans);
    var rollbacks = new Rollbacks(method, rules);
    boolean advised = rules != null && advise(bean);
    for (Class<?> declared : method.getExceptionTypes()) {
      if (!advised && rollbacks.commitsByDefault(instanceOf(declared))) {
        throw WorkerMethod.invalid(method, "would commit after " + remedy(declared));
      }
    }
    return rollbacks;
  }

  /**
   * Adds the advice directly inside the transaction, where it sees the same exception, whatever
   * other advice catches or wraps. That needs a proxy that is not frozen.
   */
  private static boolean advise(@Nullable Object bean) {
    if (!(bean instanceof Advised proxy)) {
      return false;
    }
    int transaction =
        Stream.of(proxy.getAdvisors())
            .map(advisor -> advisor.getAdvice() instanceof TransactionInterceptor)
            .toList()
            .indexOf(true);
    if (transaction < 0) {
      return advise(AopProxyUtils.getSingletonTarget(bean));
    }
    if (!proxy.isFrozen() && proxy.indexOf(ADVICE) < 0) {
      proxy.addAdvice(transaction + 1, ADVICE);
    }
    return proxy.indexOf(ADVICE) >= 0;
  }

  private static @Nullable Object markOnFailure(MethodInvocation call) throws Throwable {
    Rollbacks attempt = ATTEMPT.get();
    try {
      return call.proceed();
    } catch (Throwable failure) {
      if (attempt != null && attempt.isWorkerMethod(call) && attempt.commitsByDefault(failure)) {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
      }
      throw failure;
    }
  }

  private boolean isWorkerMethod(MethodInvocation call) {
    Class<?> target = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
    return AopUtils.getMostSpecificMethod(call.getMethod(), target)
        .equals(AopUtils.getMostSpecificMethod(method, target));
  }

  @Override
  public void call(WorkerMethod.Attempt attempt) throws Exception {
    ATTEMPT.set(this);
    var committed = new AtomicReference<@Nullable String>();
    try {
      FailureCommits.watch(attempt, committed);
    } catch (Exception e) {
      Throwable failure = e instanceof UndeclaredThrowableException ? e.getCause() : e;
      if (committed.get() != null && failure != null && !choosesToCommit(failure)) {
        log.error(committed.get() + " has committed after " + remedy(failure.getClass()));
      }
      throw e;
    } finally {
      ATTEMPT.remove();
    }
  }

  private boolean commitsByDefault(Throwable failure) {
    return rules != null && !choosesToCommit(failure) && !rules.rollbackOn(failure);
  }

  /** Reports whether the method names the exception in noRollbackFor, as the application may. */
  private boolean choosesToCommit(Throwable failure) {
    return rules instanceof RuleBasedTransactionAttribute named
        && !named.rollbackOn(failure)
        && named.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0);
  }

  private static String remedy(Class<?> exception) {
    return exception.getSimpleName()
        + ", before a retry; use @Transactional(rollbackFor = Exception.class)";
  }

  /** Spring's rules take an instance, but look only at its class. */
  private static Throwable instanceOf(Class<?> exception) {
    return Modifier.isAbstract(exception.getModifiers())
        ? instanceOf(exception.getSuperclass())
        : (Throwable) new SpringObjenesis().newInstance(exception);
  }
}

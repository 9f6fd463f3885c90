package io.github.firndb.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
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
import org.springframework.util.ClassUtils;

/**
 * Rolls back a worker's failed attempts. Spring commits after a checked exception, which Kotlin and
 * Lombok throw without declaring it. This is all that touches spring-tx, which is optional.
 */
final class Rollbacks implements WorkerMethod.Caller {
  private static final Log log = LogFactory.getLog(Rollbacks.class);

  /** Is set during an attempt, so that the application's own calls keep Spring's rules. */
  private static final ThreadLocal<@Nullable Rollbacks> ATTEMPT = new ThreadLocal<>();

  private static final MethodInterceptor ADVICE = Rollbacks::markOnFailure;

  private final Method method;
  private final TransactionAttribute rules;
  private final boolean advised;

  private Rollbacks(Method method, TransactionAttribute rules, boolean advised) {
    this.method = method;
    this.rules = rules;
    this.advised = advised;
  }

  /** Returns null if the method has no transaction. */
  static WorkerMethod.@Nullable Caller of(
      ListableBeanFactory beans, Object bean, Method method, Class<?> type) {
    TransactionAttribute rules =
        beans.getBeansOfType(TransactionAttributeSource.class).values().stream()
            .map(source -> source.getTransactionAttribute(method, type))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (rules == null) {
      return null;
    }
    var rollbacks = new Rollbacks(method, rules, advise(bean));
    for (Class<?> declared : method.getExceptionTypes()) {
      if (!rollbacks.advised && rollbacks.commitsByDefault(instanceOf(declared))) {
        throw WorkerMethod.invalid(method, "would commit after " + remedy(declared));
      }
    }
    return rollbacks;
  }

  /** Adds the advice inside the transaction. That needs a proxy that is not frozen. */
  private static boolean advise(@Nullable Object bean) {
    if (!(bean instanceof Advised proxy)) {
      return false;
    }
    if (Stream.of(proxy.getAdvisors())
        .noneMatch(advisor -> advisor.getAdvice() instanceof TransactionInterceptor)) {
      return advise(AopProxyUtils.getSingletonTarget(bean));
    }
    if (!proxy.isFrozen() && proxy.indexOf(ADVICE) < 0) {
      proxy.addAdvice(ADVICE);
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
    try {
      attempt.run();
    } catch (Exception e) {
      Throwable failure = e instanceof UndeclaredThrowableException ? e.getCause() : e;
      if (!advised && failure != null && commitsByDefault(failure)) {
        String name = ClassUtils.getQualifiedMethodName(method);
        log.error(name + " has committed after " + remedy(failure.getClass()));
      }
      throw e;
    } finally {
      ATTEMPT.remove();
    }
  }

  /** Is false if a rule names the exception, because noRollbackFor is the application's choice. */
  private boolean commitsByDefault(Throwable failure) {
    boolean hasRule =
        rules instanceof RuleBasedTransactionAttribute named
            && named.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0);
    return !hasRule && !rules.rollbackOn(failure);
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

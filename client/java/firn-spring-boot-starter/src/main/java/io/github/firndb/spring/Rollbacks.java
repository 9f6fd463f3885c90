package io.github.firndb.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/** All that touches spring-tx, which is optional. */
final class Rollbacks {
  private Rollbacks() {}

  /** Returns a declared exception after which the method's transaction would commit. */
  static @Nullable Class<?> findCommitting(
      ListableBeanFactory beans, Method method, Class<?> type) {
    for (var source : beans.getBeansOfType(TransactionAttributeSource.class).values()) {
      TransactionAttribute rules = source.getTransactionAttribute(method, type);
      for (Class<?> declared : method.getExceptionTypes()) {
        if (rules != null && !rules.rollbackOn(instanceOf(declared))) {
          return declared;
        }
      }
    }
    return null;
  }

  /** Spring's rules take an instance, but look only at its class. */
  private static Throwable instanceOf(Class<?> exception) {
    return Modifier.isAbstract(exception.getModifiers())
        ? instanceOf(exception.getSuperclass())
        : (Throwable) new SpringObjenesis().newInstance(exception);
  }
}

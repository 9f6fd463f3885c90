package io.github.firndb.spring;

import io.github.firndb.group.Delivery;
import io.github.firndb.group.Groups;
import io.github.firndb.group.WorkOptions;
import io.github.firndb.group.Worker;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A valid {@link FirnWorker} method, and the bean or proxy on which to call it. */
record WorkerMethod(
    String beanName,
    Object bean,
    Method method,
    String group,
    Class<?> events,
    WorkOptions options,
    Caller caller) {

  /** One call of the method. */
  interface Attempt {
    void run() throws Exception;
  }

  /** Runs an attempt. */
  interface Caller {
    void call(Attempt attempt) throws Exception;
  }

  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager",
          WorkerMethod.class.getClassLoader());

  /** Finds the methods of all beans. Of the lazy beans, it creates only those that have one. */
  static List<WorkerMethod> findAll(ConfigurableListableBeanFactory beans) {
    Map<String, WorkerMethod> byGroup = new HashMap<>();
    for (String name : beans.getBeanNamesForType(Object.class)) {
      if (ScopedProxyUtils.isScopedTarget(name)) {
        continue; // Its proxy is a bean too.
      }
      Class<?> type = targetClass(beans, name);
      if (type == null) {
        continue;
      }
      for (var found : annotatedIn(type).entrySet()) {
        WorkerMethod worker = of(beans, name, type, found.getKey(), found.getValue());
        WorkerMethod other = byGroup.put(worker.group(), worker);
        if (other != null) {
          throw invalid(
              worker.method(),
              "shares the group "
                  + worker.group()
                  + " with "
                  + ClassUtils.getQualifiedMethodName(other.method())
                  + ", so each would miss events; give each its own group");
        }
      }
    }
    return List.copyOf(byGroup.values());
  }

  static Map<Method, FirnWorker> annotatedIn(Class<?> type) {
    MethodIntrospector.MetadataLookup<FirnWorker> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, FirnWorker.class);
    return AnnotationUtils.isCandidateClass(type, FirnWorker.class)
        ? MethodIntrospector.selectMethods(type, lookup)
        : Map.of();
  }

  private static @Nullable Class<?> targetClass(
      ConfigurableListableBeanFactory beans, String name) {
    String scopedTarget = ScopedProxyUtils.getTargetBeanName(name);
    if (beans.containsBeanDefinition(scopedTarget)) {
      return AutoProxyUtils.determineTargetClass(beans, scopedTarget);
    }
    Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
    // Only some of Spring's proxies record their target in the bean definition.
    if (type != null && SpringProxy.class.isAssignableFrom(type) && beans.isSingleton(name)) {
      return AopProxyUtils.ultimateTargetClass(beans.getBean(name));
    }
    return type;
  }

  private static WorkerMethod of(
      ConfigurableListableBeanFactory beans,
      String name,
      Class<?> type,
      Method method,
      FirnWorker annotation) {
    if (!beans.isSingleton(name)) {
      throw invalid(method, "is in the bean " + name + ", which is not a singleton; make it one");
    }
    checkSynchronous(method, type);
    String group = beans.resolveEmbeddedValue(annotation.group());
    if (group == null || group.isBlank() || group.contains("${")) {
      throw invalid(method, "has the group \"" + group + "\"; name one, or set the property");
    }
    String concurrency =
        String.valueOf(beans.resolveEmbeddedValue(annotation.concurrency())).strip();
    if (!concurrency.matches("[1-9][0-9]{0,8}")) {
      throw invalid(method, "has the concurrency \"" + concurrency + "\"; use a number from 1");
    }
    WorkOptions options = WorkOptions.defaults().concurrency(Integer.parseInt(concurrency));
    String batch = String.valueOf(beans.resolveEmbeddedValue(annotation.batch())).strip();
    try {
      options = options.batch(Integer.parseInt(batch));
    } catch (IllegalArgumentException e) {
      throw invalid(method, "has the batch \"" + batch + "\"; use a number from 1 to 4096");
    }
    Object bean = beans.getBean(name);
    return new WorkerMethod(
        name,
        bean,
        invocable(method, bean),
        group,
        eventClass(method, type),
        options,
        HAS_TRANSACTIONS ? Rollbacks.of(beans, bean, method, type) : Attempt::run);
  }

  /** A method that returns early would have its event acknowledged before it is handled. */
  private static void checkSynchronous(Method method, Class<?> type) {
    if (KotlinDetector.isSuspendingFunction(method)) {
      throw invalid(method, "is a suspend function; remove suspend, and use runBlocking in it");
    }
    if (method.getReturnType() != void.class) {
      throw invalid(method, "returns a value, which would be ignored; make it void");
    }
    if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
      throw invalid(method, "is @Async, which would lose events; set its concurrency instead");
    }
  }

  private static Class<?> eventClass(Method method, Class<?> type) {
    if (method.getParameterCount() != 1 || method.getParameterTypes()[0] != Delivery.class) {
      throw invalid(method, "has the wrong parameters; declare one, such as Delivery<MyEvent>");
    }
    Class<?> events = ResolvableType.forMethodParameter(method, 0, type).resolveGeneric(0);
    if (events == null || events == Object.class) {
      throw invalid(method, "names no event class; use Delivery<MyEvent> or Delivery<Payload>");
    }
    return events;
  }

  private static Method invocable(Method method, Object bean) {
    int modifiers = method.getModifiers();
    boolean finalInProxy = Modifier.isFinal(modifiers) && AopUtils.isCglibProxy(bean);
    if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || finalInProxy) {
      throw invalid(method, "would bypass a proxy; do not make it private, static or final");
    }
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return invocable;
  }

  static IllegalStateException invalid(Method method, String problem) {
    return new IllegalStateException(
        "the @FirnWorker method " + ClassUtils.getQualifiedMethodName(method) + " " + problem);
  }

  Worker start(Groups groups) {
    return groups.work(group, events, options, this::handle);
  }

  void handle(Delivery<?> delivery) throws Exception {
    caller.call(() -> invoke(delivery));
  }

  private void invoke(Delivery<?> delivery) throws Exception {
    try {
      method.invoke(bean, delivery);
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
    }
  }
}

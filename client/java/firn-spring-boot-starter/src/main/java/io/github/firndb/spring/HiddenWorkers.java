package io.github.firndb.spring;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Refuses a bean whose {@link FirnWorker} method could not be seen before the bean was created. */
final class HiddenWorkers implements BeanPostProcessor {
  private final BeanFactory beans;
  private final Map<Class<?>, Boolean> hasMethods = new ConcurrentHashMap<>();
  private final Set<String> createdBeforeStart = ConcurrentHashMap.newKeySet();
  private volatile @Nullable List<WorkerMethod> found;

  HiddenWorkers(BeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    boolean needsWorker =
        hasMethods.computeIfAbsent(
            AopProxyUtils.ultimateTargetClass(bean),
            type -> !WorkerMethod.annotatedIn(type).isEmpty());
    if (needsWorker && beans.containsBean(name)) {
      check(
          ScopedProxyUtils.isScopedTarget(name)
              ? ScopedProxyUtils.getOriginalBeanName(name)
              : name);
    }
    return bean;
  }

  /** Takes the methods that get a worker. The search for them may have created further beans. */
  void refuseAllBut(List<WorkerMethod> methods) {
    found = methods;
    createdBeforeStart.forEach(this::check);
  }

  private void check(String name) {
    List<WorkerMethod> methods = found;
    if (methods == null) {
      createdBeforeStart.add(name);
    } else if (methods.stream().noneMatch(method -> method.beanName().equals(name))) {
      throw new IllegalStateException(
          "the bean "
              + name
              + " has no worker, because its declared type hides its @FirnWorker method; declare it"
              + " as a singleton of its own class");
    }
  }
}

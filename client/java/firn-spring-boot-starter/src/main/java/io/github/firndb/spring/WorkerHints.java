package io.github.firndb.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;
import org.springframework.core.ResolvableType;

/** Tells Spring AOT to keep a {@link FirnWorker} method and the classes of its events. */
final class WorkerHints implements ReflectiveProcessor {
  @Override
  public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
    if (element instanceof Method method && method.getParameterCount() > 0) {
      hints.registerMethod(method, ExecutableMode.INVOKE);
      registerEvents(hints, ResolvableType.forMethodParameter(method, 0).getGeneric(0).toClass());
    }
  }

  private static void registerEvents(ReflectionHints hints, Class<?> type) {
    new BindingReflectionHintsRegistrar().registerReflectionHints(hints, type);
    if (type.isSealed()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        registerEvents(hints, permitted);
      }
    }
  }
}

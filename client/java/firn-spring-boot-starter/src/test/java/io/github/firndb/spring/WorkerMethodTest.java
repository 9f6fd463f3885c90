package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.firndb.group.Delivery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.scheduling.annotation.Async;

class WorkerMethodTest {
  record Paid() {}

  interface Listener<E> {
    void on(Delivery<E> delivery);
  }

  abstract static class Base<E> implements Listener<E> {
    @Override
    @FirnWorker(group = "${group:g}")
    public void on(Delivery<E> delivery) {}
  }

  static class Inheriting extends Base<Paid> {}

  @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
  static class Scoped extends Base<Paid> {}

  static class Proxied {
    @Bean
    Object listener() {
      return new ProxyFactory(new Inheriting()).getProxy();
    }

    @Bean
    @Lazy
    Runnable unrelated() {
      throw new AssertionError("a lazy bean without a worker was created");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Inheriting.class, Scoped.class, Proxied.class})
  void findsInheritedMethodsBehindProxies(Class<?> bean) {
    assertThat(find(bean))
        .singleElement()
        .returns("g", WorkerMethod::group)
        .returns(Paid.class, WorkerMethod::events);
  }

  static class BareEvent {
    @FirnWorker(group = "g")
    void on(Paid event) {}
  }

  static class Wildcard {
    @FirnWorker(group = "g")
    void on(Delivery<?> delivery) {}
  }

  static class ReturnsFuture {
    @FirnWorker(group = "g")
    Future<String> on(Delivery<Paid> delivery) {
      return new CompletableFuture<>();
    }
  }

  static class Static {
    private Static() {}

    @FirnWorker(group = "g")
    static void on(Delivery<Paid> delivery) {}
  }

  @Scope(proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class Final {
    @FirnWorker(group = "g")
    final void on(Delivery<Paid> delivery) {}
  }

  static class Unresolved {
    @FirnWorker(group = "${unset}")
    void on(Delivery<Paid> delivery) {}
  }

  static class NoConcurrency {
    @FirnWorker(group = "g", concurrency = "0")
    void on(Delivery<Paid> delivery) {}
  }

  static class HugeBatch {
    @FirnWorker(group = "g", batch = "4097")
    void on(Delivery<Paid> delivery) {}
  }

  static class SharedGroup extends Inheriting {
    @FirnWorker(group = "g")
    void onOther(Delivery<Paid> delivery) {}
  }

  @Async
  static class Asynchronous extends Inheriting {}

  @Scope("prototype")
  static class Prototype extends Inheriting {}

  static Stream<Arguments> mistakes() {
    return Stream.of(
        arguments(BareEvent.class, "BareEvent.on has the wrong parameters"),
        arguments(Wildcard.class, "names no event class"),
        arguments(ReturnsFuture.class, "make it void"),
        arguments(Static.class, "would bypass a proxy"),
        arguments(Final.class, "would bypass a proxy"),
        arguments(Unresolved.class, "${unset}"),
        arguments(NoConcurrency.class, "concurrency \"0\""),
        arguments(HugeBatch.class, "batch \"4097\""),
        arguments(SharedGroup.class, "shares the group g"),
        arguments(Asynchronous.class, "is @Async"),
        arguments(Prototype.class, "not a singleton"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void refusesMistakes(Class<?> bean, String message) {
    assertThatThrownBy(() -> find(bean)).hasMessageContaining(message);
  }

  private static List<WorkerMethod> find(Class<?> bean) {
    try (var context = new AnnotationConfigApplicationContext(bean)) {
      return WorkerMethod.findAll(context.getBeanFactory());
    }
  }
}

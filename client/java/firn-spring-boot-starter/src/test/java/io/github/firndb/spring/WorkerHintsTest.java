package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import io.github.firndb.group.Delivery;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;

class WorkerHintsTest {
  sealed interface OrderEvent {}

  sealed interface Payment extends OrderEvent {}

  record Money(long cents) {}

  record Paid(Money amount) implements Payment {}

  static class Billing {
    @FirnWorker(group = "billing")
    void bill(Delivery<OrderEvent> delivery) {}
  }

  @Test
  void keepsWorkersAndTheirEvents() {
    var generation =
        new DefaultGenerationContext(
            new NameGenerator(ClassName.get(Billing.class)), new InMemoryGeneratedFiles());
    try (var context = new AnnotationConfigApplicationContext()) {
      context.register(Billing.class, FirnAutoConfiguration.class);
      new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
    }
    assertThat(generation.getRuntimeHints())
        .matches(reflection().onMethodInvocation(Billing.class, "bill"))
        .matches(reflection().onType(OrderEvent.class))
        .matches(reflection().onConstructorInvocation(Paid.class.getDeclaredConstructors()[0]))
        .matches(reflection().onMethodInvocation(Money.class, "cents"));
  }
}

package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.spring.FirnAutoConfiguration;
import io.github.firndb.testing.FirnExtension;
import java.util.List;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.inmemory.InMemoryEventStorageEngine;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventstreaming.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class FirnAxonAutoConfigurationTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final ApplicationContextRunner withoutClient =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(FirnAxonAutoConfiguration.class))
          .withBean(EventConverter.class, () -> CONVERTER);
  private final ApplicationContextRunner runner =
      withoutClient
          .withConfiguration(AutoConfigurations.of(FirnAutoConfiguration.class))
          .withPropertyValues("firn.url=" + server.url());

  @Test
  void isListedForSpringBoot() {
    assertThat(ImportCandidates.load(AutoConfiguration.class, null))
        .contains(FirnAxonAutoConfiguration.class.getName());
  }

  @Test
  void namesStreamsAsThePropertiesSay() {
    assertStream(runner, "axon-account-1");
    assertStream(
        runner.withPropertyValues("firn.axon.prefix=bank-", "firn.axon.stream-tags=order,account"),
        "bank-order-7");
  }

  @Test
  void acceptsRemovalsAsThePropertiesSay() {
    Firn firn = server.client();
    var engine = new FirnEventStorageEngine(firn, CONVERTER, "shop-");
    var mail = new Tag("mail", "ann@example.com");
    append(engine, newEvent("{}", account(1), mail));
    firn.definitions()
        .declareUpcaster(
            "mail", "{upcaster: mail, personal: [{type: Noted, subject: account, tags: [mail]}]}");
    server.server().run("erase", "--subject=account:1", "--prefix=shop-", "--yes");
    ApplicationContextRunner shop = runner.withPropertyValues("firn.axon.prefix=shop-");

    shop.run(
        context ->
            assertThatThrownBy(() -> source(context.getBean(FirnEventStorageEngine.class), mail))
                .hasMessageContaining("firn.axon.erasable-tags"));
    for (String setting :
        List.of("erasable-tags=mail", "removals-accepted-until=9999-01-01T00:00:00Z")) {
      shop.withPropertyValues("firn.axon." + setting)
          .run(context -> source(context.getBean(FirnEventStorageEngine.class), mail));
    }
  }

  @Test
  void yieldsToTheApplicationsEngine() {
    runner
        .withBean(EventStorageEngine.class, InMemoryEventStorageEngine::new)
        .run(context -> assertThat(context).doesNotHaveBean(FirnEventStorageEngine.class));
  }

  @Test
  void doesNothingWithoutAxon() {
    runner
        .withClassLoader(new FilteredClassLoader(EventStorageEngine.class))
        .run(context -> assertThat(context).doesNotHaveBean(EventStorageEngine.class));
  }

  @Test
  void failsRatherThanStoreEventsElsewhere() {
    withoutClient.run(context -> assertThat(context).hasFailed());
    runner
        .withPropertyValues("firn.axon.prefx=bank-")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("prefx"));
  }

  private static void assertStream(ApplicationContextRunner application, String stream) {
    var event = newEvent("a", account(1), new Tag("order", "7"));
    application.run(context -> append(context.getBean(FirnEventStorageEngine.class), event));
    assertThat(server.client().read(stream).toList()).hasSize(1);
  }
}

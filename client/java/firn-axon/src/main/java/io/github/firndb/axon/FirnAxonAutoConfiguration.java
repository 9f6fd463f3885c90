package io.github.firndb.axon;

import io.github.firndb.Firn;
import java.time.Instant;
import java.util.List;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/**
 * Makes Firn the event store of a Spring Boot application that defines none itself.
 *
 * <p>It needs a {@link Firn} bean and an {@link EventConverter} bean. Without them the application
 * fails to start, because Axon would otherwise keep its events in memory.
 */
@AutoConfiguration(
    afterName = "io.github.firndb.spring.FirnAutoConfiguration",
    beforeName = "org.axonframework.extension.springboot.autoconfig.JpaEventStoreAutoConfiguration")
@ConditionalOnClass(EventStorageEngine.class)
@EnableConfigurationProperties(FirnAxonProperties.class)
public final class FirnAxonAutoConfiguration {
  FirnAxonAutoConfiguration() {}

  // The type is the interface, because Axon's decorators replace the bean.
  @Bean
  @ConditionalOnMissingBean({EventStorageEngine.class, EventStore.class})
  EventStorageEngine firnEventStorageEngine(
      Firn firn, EventConverter converter, FirnAxonProperties properties) {
    var engine =
        new FirnEventStorageEngine(firn, converter, properties.prefix())
            .withErasableTags(properties.erasableTags().toArray(String[]::new));
    Instant until = properties.removalsAcceptedUntil();
    if (until != null) {
      engine = engine.withRemovalsAcceptedUntil(until);
    }
    List<String> keys = properties.streamTags();
    return keys == null ? engine : engine.withStreamTags(keys.toArray(String[]::new));
  }
}

package io.github.firndb.spring;

import io.github.firndb.Firn;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adapts {@link HealthCheck} to the health classes of Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
final class Boot3HealthConfiguration {
  @Bean
  @ConditionalOnSingleCandidate(Firn.class)
  @ConditionalOnMissingBean(name = {"firnHealthIndicator", "firnHealthContributor"})
  HealthIndicator firnHealthIndicator(
      Firn firn, WorkerLifecycle workers, FirnProperties properties) {
    var check = new HealthCheck(firn, workers, properties.health().timeout());
    return () -> {
      HealthCheck.Result result = check.run();
      return (result.up() ? Health.up() : Health.down()).withDetails(result.details()).build();
    };
  }
}

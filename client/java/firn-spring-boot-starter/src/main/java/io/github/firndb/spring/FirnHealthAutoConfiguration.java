package io.github.firndb.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Configures the health indicator {@code firn}, if the application has Spring Boot Actuator. */
@AutoConfiguration(after = FirnAutoConfiguration.class)
@ConditionalOnBean(WorkerLifecycle.class)
@Conditional(FirnHealthAutoConfiguration.Enabled.class)
@Import({Boot4HealthConfiguration.class, Boot3HealthConfiguration.class})
public final class FirnHealthAutoConfiguration {
  FirnHealthAutoConfiguration() {}

  /** Replaces {@code ConditionalOnEnabledHealthIndicator}, whose package depends on the version. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      Environment environment = context.getEnvironment();
      boolean byDefault =
          environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
      return environment.getProperty("management.health.firn.enabled", Boolean.class, byDefault);
    }
  }
}

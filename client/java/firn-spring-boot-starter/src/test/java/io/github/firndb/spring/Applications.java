package io.github.firndb.spring;

import io.github.firndb.FirnBuilder;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Builds applications that have the starter, and none of the developer's environment variables. */
final class Applications {
  private Applications() {}

  static ApplicationContextRunner connectedTo(String url) {
    return withVariables(Map.of()).withPropertyValues("firn.url=" + url);
  }

  static ApplicationContextRunner withVariables(Map<String, Object> variables) {
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    var source = new SystemEnvironmentPropertySource(name, variables);
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                FirnAutoConfiguration.class,
                FirnHealthAutoConfiguration.class,
                SslAutoConfiguration.class))
        .withInitializer(
            context -> context.getEnvironment().getPropertySources().replace(name, source))
        .withBean(
            "ignoreEnvironment", FirnBuilderCustomizer.class, () -> FirnBuilder::ignoreEnvironment);
  }
}

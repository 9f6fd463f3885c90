package io.github.firndb.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Rejects mistyped {@code firn.*} properties. Spring's {@code ignoreUnknownFields = false} would
 * also reject {@code firn.axon.*}, and print the value, which may be a token.
 */
final class PropertyNames {
  static final List<ConfigurationPropertyName> KNOWN =
      Stream.of(
              "url",
              "token",
              "token-file",
              "timeout",
              "cluster-id",
              "tls.ca",
              "tls.cert",
              "tls.key",
              "tls.bundle",
              "health.timeout",
              "workers.enabled")
          .map(name -> ConfigurationPropertyName.of("firn." + name))
          .toList();

  private static final ConfigurationPropertyName FIRN = ConfigurationPropertyName.of("firn");
  private static final ConfigurationPropertyName URL = FIRN.append("url");
  private static final ConfigurationPropertyName AXON = FIRN.append("axon");

  /** Maven passes the dependency's version on to tests, if its command line sets that. */
  private static final ConfigurationPropertyName VERSION = FIRN.append("version");

  private PropertyNames() {}

  /** Skips environment variables, which other programs set too. */
  static void check(Environment environment) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      boolean isVariables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
      if (source instanceof IterableConfigurationPropertySource names && !isVariables) {
        for (ConfigurationPropertyName name : names) {
          if (FIRN.isAncestorOf(name) && !isKnown(name)) {
            throw new IllegalStateException(
                "the property " + name + " is unknown; use one of " + KNOWN);
          }
        }
      }
    }
  }

  private static boolean isKnown(ConfigurationPropertyName name) {
    boolean listedUrl = URL.isParentOf(name) && name.isNumericIndex(URL.getNumberOfElements());
    return KNOWN.contains(name) || listedUrl || name.equals(VERSION) || AXON.isAncestorOf(name);
  }
}

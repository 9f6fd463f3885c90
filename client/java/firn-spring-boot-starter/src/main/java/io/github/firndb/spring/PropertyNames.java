package io.github.firndb.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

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

  private PropertyNames() {}

  /** Skips environment variables and system properties, which other programs set too. */
  static void check(Environment environment) {
    var checked = new UnboundElementsSourceFilter();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names && checked.apply(source)) {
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
    return KNOWN.contains(name) || listedUrl || AXON.isAncestorOf(name);
  }
}

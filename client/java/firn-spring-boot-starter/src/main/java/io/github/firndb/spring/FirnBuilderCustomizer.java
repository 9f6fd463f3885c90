package io.github.firndb.spring;

import io.github.firndb.FirnBuilder;

/** A bean that adjusts the auto-configured client, for example to supply tokens. */
@FunctionalInterface
public interface FirnBuilderCustomizer {
  /** Changes the builder, after the properties and the codec have been set. */
  void customize(FirnBuilder builder);
}

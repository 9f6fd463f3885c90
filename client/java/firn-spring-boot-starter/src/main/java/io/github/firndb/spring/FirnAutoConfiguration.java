package io.github.firndb.spring;

import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.codec.Codec;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Configures a {@link Firn} client, its health indicator, and the {@link FirnWorker} methods.
 *
 * <p>The client does not use the application's Jackson mapper, so that a change to a web API cannot
 * change the stored format. To choose that format, declare a {@link Codec} bean.
 */
@AutoConfiguration
@EnableConfigurationProperties(FirnProperties.class)
public final class FirnAutoConfiguration {
  FirnAutoConfiguration(Environment environment) {
    PropertyNames.check(environment);
  }

  @Bean
  @ConditionalOnMissingBean
  Firn firn(
      FirnProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<Codec> codec,
      ObjectProvider<FirnBuilderCustomizer> customizers) {
    FirnBuilder builder = Firn.builder();
    new PropertiesCustomizer(properties, bundles).customize(builder);
    codec.ifAvailable(builder::codec);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return builder.build();
  }

  @Bean
  static HiddenWorkers firnHiddenWorkers(ConfigurableListableBeanFactory beans) {
    return new HiddenWorkers(beans);
  }

  @Bean(WorkerLifecycle.BEAN_NAME)
  WorkerLifecycle firnWorkerLifecycle(
      FirnProperties properties, ConfigurableListableBeanFactory beans) {
    return new WorkerLifecycle(beans, properties.workers().enabled());
  }
}

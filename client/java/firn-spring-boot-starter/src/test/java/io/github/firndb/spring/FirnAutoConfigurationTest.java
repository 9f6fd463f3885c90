package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.Jackson3Codec;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class FirnAutoConfigurationTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final JsonMapper SNAKE_CASE =
      JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

  private final ApplicationContextRunner application = Applications.connectedTo(server.url());

  record Paid(BigDecimal netAmount) {}

  @Test
  void bindsVariablesAndIgnoresForeignOnes(@TempDir Path directory) throws IOException {
    String file = Files.writeString(directory.resolve("token"), "secret\n").toString();
    Applications.withVariables(
            Map.of(
                "FIRN_URL",
                server.url() + "," + server.url(),
                "FIRN_TOKEN_FILE",
                file,
                "FIRN_TIMEOUT",
                "45",
                "FIRN_BIN",
                "firn",
                "FIRN_PORT",
                "tcp://firn:7400",
                "FIRN_TLS_SERVER_NAME",
                "firn",
                "FIRN_WORKERS_PORT",
                "tcp://workers:80"))
        .withSystemProperties("firn.version=1")
        .withPropertyValues("firn.axon.prefix=shop-")
        .run(
            context -> {
              FirnProperties properties = context.getBean(FirnProperties.class);
              assertThat(properties.url()).containsExactly(server.url(), server.url());
              assertThat(properties.token()).isNull();
              assertThat(properties.tokenFile()).isEqualTo(file);
              assertThat(properties.timeout()).hasSeconds(45);
            });
  }

  @Test
  void refusesUnknownSystemProperties() {
    Applications.withVariables(Map.of())
        .withSystemProperties("firn.ulr=" + server.url())
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("firn.ulr is"));
  }

  @Test
  void acceptsListsAndRelaxedNames() {
    Applications.withVariables(Map.of())
        .withPropertyValues("firn.url[0]=" + server.url(), "firn.clusterId=", "firn.token=secret")
        .run(
            context -> {
              FirnProperties properties = context.getBean(FirnProperties.class);
              assertThat(properties.url()).containsExactly(server.url());
              assertThat(properties.toString()).doesNotContain("secret");
            });
  }

  @ParameterizedTest
  @CsvSource({
    "firn.urls=x, firn.urls is unknown",
    "firn.tokn=secret, firn.tokn is unknown",
    "firn.workers=false, firn.workers is unknown",
    "firn.url=, firn.url is empty",
    "firn.url=${UNSET}, UNSET",
    "firn.timeout=0, the timeout is",
    "firn.health.timeout=0, firn.health.timeout is",
    "firn.cluster-id=prod, not a cluster id",
    "firn.token=secret firn.token-file=x, both set",
    "firn.token-file=missing, cannot read firn.token-file missing",
    "firn.tls.key=x, set both",
    "firn.tls.cert=x firn.tls.key=x firn.token=secret, both a token and firn.tls.cert",
    "firn.tls.bundle=missing, missing",
    "firn.tls.bundle=b firn.tls.ca=x, both a bundle and PEM files",
    "firn.tls.bundle=b spring.ssl.bundle.pem.b.options.ciphers=x, has options"
  })
  void refusesWrongProperties(String properties, String message) {
    application
        .withPropertyValues(properties.split(" "))
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining(message)
                    .hasMessageNotContaining("secret"));
  }

  @Test
  void describesEveryPropertyForIdes() throws IOException {
    Json metadata =
        Json.parse(
            Files.readString(
                Path.of("target/classes/META-INF/spring-configuration-metadata.json")));
    assertThat(metadata.get("properties").asList())
        .allMatch(property -> property.has("description"))
        .map(property -> property.get("name").asString())
        .filteredOn(name -> name.startsWith("firn."))
        .map(ConfigurationPropertyName::of)
        .containsExactlyInAnyOrderElementsOf(PropertyNames.KNOWN);
  }

  @Test
  void backsOffForTheApplicationsClients() {
    Supplier<Firn> client = () -> server.server().clientBuilder().build();
    application
        .withBean("first", Firn.class, client)
        .withBean("second", Firn.class, client)
        .run(
            context ->
                assertThat(context).getBeanNames(Firn.class).containsOnly("first", "second"));
  }

  @Test
  void ignoresTheWebLayersMapper() {
    assertStores(application.withBean(JsonMapper.class, () -> SNAKE_CASE), "{\"netAmount\":1.10}");
  }

  @Test
  void usesCodecBeanUnlessCustomized() {
    var withCodec = application.withBean(Codec.class, () -> Jackson3Codec.create(SNAKE_CASE));
    assertStores(withCodec, "{\"net_amount\":1.10}");

    FirnBuilderCustomizer customizer = builder -> builder.codec(Jackson3Codec.create());
    assertStores(
        withCodec.withBean(FirnBuilderCustomizer.class, () -> customizer), "{\"netAmount\":1.10}");
  }

  private static void assertStores(ApplicationContextRunner runner, String json) {
    String stream = "order-" + UUID.randomUUID();
    runner.run(
        context ->
            context
                .getBean(Firn.class)
                .append(NewEvent.of(stream, new Paid(new BigDecimal("1.10")))));
    assertThat(server.client().read(stream).toList().get(0).data().json()).hasToString(json);
  }
}

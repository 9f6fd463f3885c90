package io.github.firndb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FirnBuilderTest {
  @Test
  void optionsOverrideTheEnvironment() {
    UUID id = UUID.randomUUID();
    var builder =
        new FirnBuilder(
            Map.of("FIRN_URL", "http://a:1/, https://[::1]:2/firn", "FIRN_CLUSTER_ID", id + "\n"));
    assertThat(builder.settings().addresses())
        .containsExactly("http://a:1", "https://[::1]:2/firn");
    assertThat(builder.settings().clusterId()).isEqualTo(id);
    assertThat(builder.addresses("http://b").settings().addresses()).containsExactly("http://b");
    assertThat(builder.ignoreEnvironment().settings().clusterId()).isNull();
    assertThat(new FirnBuilder(Map.of("FIRN_URL", "")).settings().addresses()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"FIRN_URL", "FIRN_TOKEN", "FIRN_CLUSTER_ID"})
  void namesAnInvalidVariable(String name) {
    assertThatThrownBy(() -> new FirnBuilder(Map.of(name, "a\nb")).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(name);
  }

  @Test
  void tokenVariableCountsOnlyWithoutOtherCredentials() throws Exception {
    var environment = Map.of("FIRN_TOKEN", "not\nvalid", "FIRN_URL", "https://a");
    new FirnBuilder(environment).token("own").build().close();
    new FirnBuilder(environment).sslContext(SSLContext.getDefault()).build().close();
  }

  @ParameterizedTest
  @CsvSource({
    "'',not valid",
    "localhost:7420,not valid",
    "http://::1:7420,not valid",
    "http://a:99999,not valid",
    "http://firn_1:7420,underscore",
    "http://ann:secret@a,has a user",
    "http://a?token=secret,a query"
  })
  void rejectsInvalidAddresses(String address, String cause) {
    assertThatThrownBy(() -> Firn.builder().addresses(address))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "production", "1-1-1-1-1", "00000000-0000-0000-0000-000000000000"})
  void rejectsInvalidClusterIds(String id) {
    assertThatThrownBy(() -> Firn.builder().clusterId(id))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void rejectsOptionsThatWouldBeIgnored() throws Exception {
    var builder = new FirnBuilder(Map.of()).sslContext(SSLContext.getDefault());
    assertThatThrownBy(() -> builder.addresses("http://a").build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("https");
    assertThatThrownBy(() -> builder.tlsCa(Path.of("ca.crt")).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("either");
    assertThatThrownBy(() -> builder.timeout(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

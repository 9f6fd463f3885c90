package io.github.firndb.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.Test;

class Jackson2CodecTest extends CodecContract {
  private static final Codec CODEC = Jackson2Codec.create();
  private static final ObjectMapper LENIENT =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  Jackson2CodecTest() {
    super(CODEC, Jackson2Codec.create(LENIENT));
  }

  @Test
  void leavesTheApplicationsMapperAlone() {
    assertThat(LENIENT.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)).isFalse();
  }
}

package io.github.firndb.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void keepsTheTextOfNumbersAndTheOrderOfFields() {
    String text = "{\"z\":[1.10,-0,-0.0,1E+2,1e999999999],\"a\":" + "7".repeat(5000) + "}";
    assertThat(Json.parse(text)).hasToString(text);
    assertThat(Json.parse(text).get("a").asDecimal().precision()).isEqualTo(5000);
  }

  @Test
  void accessorsNeverRoundOrGuess() {
    assertThat(Json.parse("2.0").asInt()).isEqualTo(2);
    assertThat(Json.parse("9007199254740993").asLong()).isEqualTo(9007199254740993L);
    for (String text :
        List.of(
            "1.5",
            "9223372036854775808",
            "1e999999999",
            "1e-999999999",
            "1e2147483647",
            "1e99999999999",
            "\"3\"",
            "null")) {
      assertThatThrownBy(Json.parse(text)::asLong, text).isInstanceOf(JsonException.class);
    }
    assertThatThrownBy(Json.of(1L << 31)::asInt).isInstanceOf(JsonException.class);
    assertThatThrownBy(Json.of("1-1-1-1-1")::asUuid).isInstanceOf(JsonException.class);
    assertThatThrownBy(Json.of("2026-03-01T10:00:00")::asInstant).hasMessageContaining("zone");
  }

  @Test
  void tellsMissingFromNull() {
    Json json = Json.object().put("absent", null).put("null", Json.NULL).build();
    assertThat(json).hasToString("{\"null\":null}");
    assertThat(json.has("null")).isTrue();
    assertThat(json.find("null")).isEmpty();
    assertThatThrownBy(() -> json.get("absent")).hasMessageContaining("\"absent\" is missing");
  }

  @Test
  void writesWhatThePythonClientWrites() {
    assertThat(Json.of(List.of(1.0, 1e7, 1e16, 2e23, 0.0001, 1.5e-5, -0.0, Double.MIN_VALUE, 0.1f)))
        .hasToString("[1.0,10000000.0,1e+16,2e+23,0.0001,1.5e-05,-0.0,5e-324,0.1]");
    assertThat(Json.of(Stream.of("1.10", "1e-8", "1e3", "1e-100").map(BigDecimal::new).toList()))
        .hasToString("[1.10,0.00000001,1E+3,1E-100]");
    assertThat(Json.of("é😀</\n\33")).hasToString("\"é😀</\\n\\u001b\"");
    assertThat(Json.of(OffsetDateTime.parse("2026-03-01T10:00+01:00")).asString())
        .isEqualTo("2026-03-01T09:00:00.000000Z");
  }

  @Test
  void sortsWhatHasNoOrder() {
    assertThat(Json.of(Map.of("q", 1, "b", Set.of(2, 10, 1), "a", 3)))
        .hasToString("{\"a\":3,\"b\":[1,10,2],\"q\":1}");
  }

  @Test
  void refusesValuesWithoutJsonForm() {
    Object[] cycle = new Object[1];
    cycle[0] = cycle;
    for (Object value : List.of(Double.NaN, Map.of(1, 2), LocalDateTime.MIN, new byte[1], cycle)) {
      assertThatThrownBy(() -> Json.of(value)).isInstanceOf(JsonException.class);
    }
  }
}

package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ParserTest {
  private static final ObjectMapper JACKSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final String ALPHABET = "{}[]\",:\\/+-.eE019untf \n\t\0é";
  private static final List<String> ATOMS =
      List.of(
          "null",
          "true",
          "false",
          "0",
          "-0.10",
          "12e+3",
          "1E-7",
          "123456789012345678901",
          "\"\"",
          "\"[é😀\"",
          "\"\\n\\\\\\\"\\/\\u00e9\\ud83d\\ude00\"",
          "\"\\ud83d\"");

  /** A table of names would keep personal data, and be copied for each new name. */
  @Test
  void keepsNoNames() {
    byte[] text = "{\"ann@example.com\":1}".getBytes(UTF_8);
    assertThat(Json.parse(text).asMap().keySet().iterator().next())
        .isNotSameAs(Json.parse(text).asMap().keySet().iterator().next());
  }

  @Test
  void agreesWithJacksonOnRandomAndDamagedTexts() {
    long seed = Long.getLong("firn.seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 10_000; i++) {
      StringBuilder text = new StringBuilder(value(random, 3));
      int at = random.nextInt(text.length());
      switch (random.nextInt(4)) {
        case 0 -> text.insert(at + 1, ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        case 1 -> text.deleteCharAt(at);
        case 2 -> text.setLength(at);
        default -> text.append(' ');
      }
      assertAgreement(text.toString(), "seed " + seed + ": " + text);
    }
  }

  @Test
  void agreesWithJacksonOnEachCharacterAtEachPlaceInString() {
    for (char c = 0; c < 0x101; c++) {
      for (int place = 0; place < 10; place++) {
        String text = '"' + "x".repeat(place) + c + "n".repeat(9 - place) + '"';
        assertAgreement(text, text);
        assertAgreement("{" + text + ":1}", text);
      }
    }
  }

  @Test
  void keepsUnpairedSurrogates() {
    char high = Character.highSurrogate(0x1F600);
    assertThat(Json.parse("\"\\\\" + high + "😀\"").asString()).isEqualTo("\\" + high + "😀");
    assertThatThrownBy(() -> Json.parse("\"\\" + high + "\"")).isInstanceOf(JsonException.class);
  }

  @Test
  void readsEscapesOfUnpairedSurrogatesInNames() {
    String text = "{\"\\ud83d\":1,\"\\ude00x\":2,\"\\\\ud83d\":3}";
    assertThat(Json.parse(text.getBytes(UTF_8))).hasToString(text);
    assertThat(Json.parse("{\"\\uD83D\":1}")).hasToString("{\"\\ud83d\":1}");
  }

  @Test
  void readsWhatJacksonsDefaultLimitsRefuse() {
    String longName = "{\"" + "n".repeat(100_000) + "\":1}";
    // "Ab" and "BA" have the same hash in Jackson's table of names.
    String collisions =
        IntStream.range(1024, 2048)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Ab").replace("1", "BA"))
            .collect(Collectors.joining("\":1,\"", "{\"", "\":1}"));
    for (String text : List.of(longName, collisions)) {
      assertThat(Json.parse(text)).hasToString(text).isEqualTo(Json.parse(text.getBytes(UTF_8)));
    }
  }

  @Test
  void errorsDoNotQuoteTheText() {
    assertThatThrownBy(() -> Json.parse("[\nsecret]"))
        .hasMessageMatching("invalid JSON near line 2, column \\d")
        .hasNoCause();
  }

  @Test
  void shipsTheNoticeOfItsJackson() {
    assertThat(Json.class.getResource("/META-INF/licenses/jackson-core/NOTICE")).isNotNull();
  }

  @Test
  void objectsOfAnySizeBehaveLikeLinkedHashMap() {
    Random random = new Random(Long.getLong("firn.seed", 1));
    Map<String, Json> expected = new LinkedHashMap<>();
    Json object = Json.object().build();
    for (int i = 0; i < 1000; i++) {
      String name = "n" + random.nextInt(60);
      Json value = random.nextInt(4) == 0 ? null : Json.of(i);
      expected.compute(name, (key, old) -> value);
      object = Json.parse(object.toBuilder().put(name, value).build().toString());
      assertThat(object.asMap()).containsExactlyEntriesOf(expected).hasSameHashCodeAs(expected);
      assertThat(object.has(name)).isEqualTo(value != null);
    }
  }

  @Test
  void readsTimesAsTheJdkDoes() {
    Random random = new Random(Long.getLong("firn.seed", 1));
    for (int i = 0; i < 5000; i++) {
      var text = new StringBuilder("2024-02-29T23:59:50.1234567891");
      text.setLength(18 + random.nextInt(13));
      text.append('Z');
      text.setCharAt(random.nextInt(text.length()), "0123469-:.Tz".charAt(random.nextInt(12)));
      Json time = Json.of(text);
      try {
        Instant expected = OffsetDateTime.parse(text).toInstant();
        assertThat(time.asInstant()).as("%s", text).isEqualTo(expected);
      } catch (DateTimeParseException e) {
        assertThatThrownBy(time::asInstant, "%s", text).isInstanceOf(JsonException.class);
      }
    }
  }

  @Test
  void refusesWhatIsNotJson() {
    for (String text :
        List.of("", " ", "{} x", "1 2", "[1,]", "01", "1e++2", "1e-+2", "NaN", "{a:1}")) {
      assertThatThrownBy(() -> Json.parse(text), text).isInstanceOf(JsonException.class);
    }
    for (String hex :
        List.of("22c32822", "22c08022", "22eda08022", "22ff22", "31002000", "efbbbf31")) {
      assertThatThrownBy(() -> Json.parse(HexFormat.of().parseHex(hex)), hex)
          .isInstanceOf(JsonException.class);
    }
    assertThat(Json.parse(HexFormat.of().parseHex("22efbfbd22")).asString()).hasSize(1);
  }

  @Test
  void limitsNesting() {
    String deepest = "{\"a\":".repeat(500) + "1" + "}".repeat(500);
    assertThat(Json.parse(deepest)).hasToString(deepest).isEqualTo(Json.parse(deepest));
    assertThat(
            catchThrowableOfType(JsonException.class, () -> Json.parse("[".repeat(100_000)))
                .isTooDeep())
        .isTrue();
    assertThat(Json.parse("\"\\\"" + "[".repeat(1000) + "\"").isString()).isTrue();
  }

  private static void assertAgreement(String text, String description) {
    Optional<Object> expected = jackson(text);
    if (expected.isEmpty()) {
      assertThatThrownBy(() -> Json.parse(text), description).isInstanceOf(JsonException.class);
    } else {
      assertThat(jackson(new String(Json.parse(text).toBytes(), UTF_8)))
          .as(description)
          .isEqualTo(expected);
    }
  }

  private static Optional<Object> jackson(String text) {
    try {
      return text.isBlank() ? Optional.empty() : Optional.of(JACKSON.readTree(text));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Objects draw on few names, so that some repeat one. */
  private static String value(Random random, int depth) {
    Stream<String> items = Stream.generate(() -> value(random, depth - 1)).limit(random.nextInt(4));
    return switch (depth == 0 ? 0 : random.nextInt(3)) {
      case 0 -> ATOMS.get(random.nextInt(ATOMS.size()));
      case 1 -> items.collect(Collectors.joining(", ", "[", "]"));
      default ->
          items
              .map(item -> "\"" + random.nextInt(4) + "\":" + item)
              .collect(Collectors.joining(",", "{", "}"));
    };
  }
}

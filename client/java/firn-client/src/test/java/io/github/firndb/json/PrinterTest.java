package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Retries and fingerprints compare bytes, so no version of Jackson may change these. */
class PrinterTest {
  @Test
  void escapesOnlyWhatItMust() {
    assertEscapes(IntStream.range(0, 0x11000));
  }

  @Test
  void keepsPairsOfSurrogatesAtTheEndsOfBuffers() {
    Random random = new Random(Long.getLong("firn.seed", 1));
    int[] alphabet = {0xD83D, 0xDE00, 0x1F600, 'x', '\n'};
    for (int i = 0; i < 20; i++) {
      assertEscapes(random.ints(10_000, 0, alphabet.length).map(index -> alphabet[index]));
    }
  }

  @Test
  void printsWhatBuildersNestDeeperThanTheParserAllows() {
    Json json = Json.NULL;
    for (int i = 0; i < 510; i++) {
      json = Json.object().put("a", json).build();
    }
    assertThat(json).hasToString("{\"a\":".repeat(510) + "null" + "}".repeat(510));
  }

  private static void assertEscapes(IntStream codePoints) {
    String text = codePoints.mapToObj(Character::toString).collect(Collectors.joining());
    String quoted =
        text.codePoints().mapToObj(PrinterTest::escape).collect(Collectors.joining("", "\"", "\""));
    assertThat(Json.of(Map.of(text, text)).toBytes())
        .isEqualTo(("{" + quoted + ":" + quoted + "}").getBytes(UTF_8));
  }

  private static String escape(int codePoint) {
    int index = "\"\\\b\f\n\r\t".indexOf(codePoint);
    if (index >= 0) {
      return "\\" + "\"\\bfnrt".charAt(index);
    }
    return codePoint < ' ' || Character.getType(codePoint) == Character.SURROGATE
        ? "\\u%04x".formatted(codePoint)
        : Character.toString(codePoint);
  }
}

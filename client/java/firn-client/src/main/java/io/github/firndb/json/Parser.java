package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.github.firndb.internal.shaded.jackson.JacksonException;
import io.github.firndb.internal.shaded.jackson.JsonParser;
import io.github.firndb.internal.shaded.jackson.JsonToken;
import io.github.firndb.internal.shaded.jackson.ObjectReadContext;
import io.github.firndb.internal.shaded.jackson.StreamReadConstraints;
import io.github.firndb.internal.shaded.jackson.TokenStreamLocation;
import io.github.firndb.internal.shaded.jackson.json.JsonFactory;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Json} from the tokens of the client's own copy of jackson-core. */
final class Parser {
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  /** Also matches an escaped backslash, so that its second half starts no escape. */
  private static final Pattern ESCAPED_SURROGATE =
      Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

  /**
   * Whatever a node has stored must be readable, so only the depth is limited. Jackson's table of
   * names is off, because each document with a new name, such as an id, would copy it.
   */
  private static final JsonFactory JACKSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNestingDepth(Integer.MAX_VALUE) // see Converter.checkDepth
                  .build())
          .build();

  private Parser() {}

  static Json parse(byte[] utf8) {
    String text = new String(utf8, UTF_8);
    try {
      if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) { // only then is the slower decoder needed
        UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
      }
    } catch (CharacterCodingException e) {
      throw new JsonException("invalid JSON: the bytes are not UTF-8", e);
    }
    return parse(text);
  }

  static Json parse(String text) {
    String raw = mayEscapeSurrogate(text) ? withRawSurrogates(text) : text;
    return document(JACKSON.createParser(ObjectReadContext.empty(), raw));
  }

  private static boolean mayEscapeSurrogate(String text) {
    return text.indexOf('\\') >= 0 && (text.contains("\\ud") || text.contains("\\uD"));
  }

  /** Jackson refuses an unpaired surrogate in a name if it is escaped, but a node stores it. */
  private static String withRawSurrogates(String text) {
    return ESCAPED_SURROGATE
        .matcher(text)
        .replaceAll(escape ->
            escape.group(1) == null
                ? "$0"
                : Character.toString(HexFormat.fromHexDigits(escape.group(1))));
  }

  private static Json document(JsonParser parser) {
    try (parser) {
      Json value = value(parser, parser.nextToken(), 0);
      if (parser.nextToken() != null) {
        throw invalid(parser.currentTokenLocation());
      }
      return value;
    } catch (JacksonException e) {
      // Its message quotes the text, which may be personal data.
      throw invalid(requireNonNullElse(e.getLocation(), parser.currentLocation()));
    }
  }

  private static Json value(JsonParser parser, @Nullable JsonToken token, int depth) {
    return switch (token) {
      case VALUE_STRING -> Json.ofString(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Json.ofNumber(parser.getString());
      case VALUE_TRUE, VALUE_FALSE -> Json.ofBoolean(token == JsonToken.VALUE_TRUE);
      case VALUE_NULL -> Json.NULL;
      case START_OBJECT -> object(parser, depth + 1);
      case START_ARRAY -> array(parser, depth + 1);
      case null, default -> throw invalid(parser.currentLocation());
    };
  }

  private static Json object(JsonParser parser, int depth) {
    Converter.checkDepth(depth);
    var fields = new LinkedHashMap<String, Json>();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      fields.put(name, value(parser, parser.nextToken(), depth));
    }
    return Json.wrap(fields);
  }

  private static Json array(JsonParser parser, int depth) {
    Converter.checkDepth(depth);
    List<Json> items = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      items.add(value(parser, parser.currentToken(), depth));
    }
    return Json.wrap(items);
  }

  private static JsonException invalid(TokenStreamLocation at) {
    return new JsonException(
        "invalid JSON near line " + at.getLineNr() + ", column " + at.getColumnNr());
  }
}

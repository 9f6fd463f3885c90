package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The only user of nanojson. It adds the checks that the library lacks. */
final class Parser {
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  private Parser() {}

  /** Decodes with the JDK, because nanojson does not check continuation bytes. */
  static Json parse(byte[] utf8) {
    String text = new String(utf8, UTF_8);
    if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      try {
        text = UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
      } catch (CharacterCodingException e) {
        throw new JsonException("invalid JSON: the bytes are not UTF-8", e);
      }
    }
    return parse(text);
  }

  static Json parse(String text) {
    precheck(text);
    try {
      return convert(JsonParser.any().withLazyNumbers().from(text));
    } catch (JsonParserException e) {
      throw new JsonException("invalid JSON at character " + e.getCharOffset(), e);
    }
  }

  /** The library recurses without a limit, and accepts 1e++2. */
  private static void precheck(String text) {
    int depth = 0;
    boolean inString = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"') {
        inString = !inString;
      } else if (c == '\\') {
        i++;
      } else if (!inString) {
        if (c == '[' || c == '{') {
          depth++;
          Converter.checkDepth(depth);
        } else if (c == ']' || c == '}') {
          depth--;
        } else if (c == '+' && !text.regionMatches(true, i - 1, "e", 0, 1)) {
          throw new JsonException("invalid JSON at character " + (i + 1));
        }
      }
    }
  }

  private static Json convert(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      Map<String, Json> fields = new LinkedHashMap<>();
      for (Map.Entry<String, Object> field : object.entrySet()) {
        fields.put(field.getKey(), convert(field.getValue()));
      }
      return Json.wrap(fields);
    } else if (value instanceof List<?> array) {
      List<Json> items = new ArrayList<>(array.size());
      for (Object item : array) {
        items.add(convert(item));
      }
      return Json.wrap(items);
    } else if (value instanceof Number) {
      return Json.ofNumber(value.toString());
    }
    return Json.of(value);
  }
}

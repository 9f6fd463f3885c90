package io.github.firndb.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Parses strict JSON from UTF-8, in one pass. ParserTest compares it with Jackson.
 *
 * <p>Jackson itself is optional, and comes in two incompatible versions. The small alternative,
 * nanojson, allocates 64 KiB for each document, and needs two more passes and a second tree.
 */
final class Parser {
  private static final int END = -1;
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;
  private static final VarHandle EIGHT_BYTES =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private final byte[] bytes;
  private int at;

  private Parser(byte[] bytes) {
    this.bytes = bytes;
  }

  static Json parse(byte[] utf8) {
    var parser = new Parser(utf8);
    Json value = parser.value(0);
    if (parser.peekToken() != END) {
      throw parser.invalid();
    }
    return value;
  }

  static Json parse(String text) {
    return parse(escapeUnpairedSurrogates(text).getBytes(UTF_8));
  }

  /** UTF-8 cannot hold them. After a backslash they are invalid, as is the "?" that they become. */
  private static String escapeUnpairedSurrogates(String text) {
    var escaped = new StringBuilder(0);
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' || Character.isSupplementaryCodePoint(text.codePointAt(i))) {
        i++;
      } else if (Character.isSurrogate(c)) {
        escaped.append(text, copied, i).append("\\u").append(HexFormat.of().toHexDigits(c));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
  }

  private Json value(int depth) {
    return switch (peekToken()) {
      case '"' -> Json.ofString(string());
      case '{' -> object(depth + 1);
      case '[' -> array(depth + 1);
      case 't' -> literal("true", Json.ofBoolean(true));
      case 'f' -> literal("false", Json.ofBoolean(false));
      case 'n' -> literal("null", Json.NULL);
      default -> number();
    };
  }

  private Json object(int depth) {
    Converter.checkDepth(depth);
    at++;
    var fields = new Fields();
    if (!skipToken('}')) {
      do {
        String name = name();
        requireToken(':');
        fields.set(name, value(depth));
      } while (skipToken(','));
      requireToken('}');
    }
    return Json.wrap(fields);
  }

  private Json array(int depth) {
    Converter.checkDepth(depth);
    at++;
    List<Json> items = new ArrayList<>();
    if (!skipToken(']')) {
      do {
        items.add(value(depth));
      } while (skipToken(','));
      requireToken(']');
    }
    return Json.wrap(items);
  }

  private Json literal(String text, Json value) {
    for (int i = 0; i < text.length(); i++) {
      if (!skip(text.charAt(i))) {
        throw invalid();
      }
    }
    return value;
  }

  private Json number() {
    final int start = at;
    skip('-');
    if (!skip('0')) {
      digits();
    }
    if (skip('.')) {
      digits();
    }
    if (skip('e') || skip('E')) {
      if (!skip('+')) {
        skip('-');
      }
      digits();
    }
    return Json.ofNumber(new String(bytes, start, at - start, ISO_8859_1));
  }

  private void digits() {
    int start = at;
    while (peek() >= '0' && peek() <= '9') {
      at++;
    }
    if (at == start) {
      throw invalid();
    }
  }

  private String name() {
    if (peekToken() != '"') {
      throw invalid();
    }
    int start = ++at;
    skipPlainAscii();
    return skip('"') ? FieldNames.of(bytes, start, at - 1) : restOfString(start);
  }

  private String string() {
    int start = ++at;
    skipPlainAscii();
    return skip('"') ? new String(bytes, start, at - 1 - start, ISO_8859_1) : restOfString(start);
  }

  /** Stops at a quote, a backslash, a control character, or a byte that is not ASCII. */
  private void skipPlainAscii() {
    int i = at;
    for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
      // Each subtraction sets the high bit of a byte that is too small for it. A borrow can only
      // mark a later byte too.
      long word = (long) EIGHT_BYTES.get(bytes, i);
      long quotes = (word ^ ('"' * EACH_BYTE)) - EACH_BYTE;
      long backslashes = (word ^ ('\\' * EACH_BYTE)) - EACH_BYTE;
      long controls = word - ' ' * EACH_BYTE;
      long stops = (word | quotes | backslashes | controls) & HIGH_BITS;
      if (stops != 0) {
        at = i + Long.numberOfTrailingZeros(stops) / Byte.SIZE;
        return;
      }
    }
    while (i < bytes.length && bytes[i] >= ' ' && bytes[i] != '"' && bytes[i] != '\\') {
      i++;
    }
    at = i;
  }

  /** Finishes a string that has escapes, or characters beyond ASCII. */
  private String restOfString(int start) {
    var text = new StringBuilder();
    int runStart = start;
    while (peek() != '"') {
      if (peek() == '\\') {
        text.append(decode(runStart));
        at++;
        text.append(escaped());
        runStart = at;
      } else if (peek() >= ' ') {
        at++;
      } else {
        throw invalid();
      }
    }
    String lastRun = decode(runStart);
    at++;
    return text.isEmpty() ? lastRun : text.append(lastRun).toString();
  }

  private String decode(int start) {
    String text = new String(bytes, start, at - start, UTF_8);
    if (text.indexOf(REPLACEMENT_CHARACTER) < 0) {
      return text;
    }
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, at - start)).toString();
    } catch (CharacterCodingException e) {
      throw new JsonException("invalid JSON: the bytes are not UTF-8", e);
    }
  }

  private char escaped() {
    if (!skip('u')) {
      int index = "\"\\/bfnrt".indexOf(peek());
      if (index < 0) {
        throw invalid();
      }
      at++;
      return "\"\\/\b\f\n\r\t".charAt(index);
    }
    int code = 0;
    for (int i = 0; i < 4; i++) {
      if (!HexFormat.isHexDigit(peek())) {
        throw invalid();
      }
      code = code * 16 + HexFormat.fromHexDigit(bytes[at++]);
    }
    return (char) code;
  }

  private int peek() {
    return at < bytes.length ? bytes[at] & 0xFF : END;
  }

  private boolean skip(char expected) {
    boolean found = peek() == expected;
    if (found) {
      at++;
    }
    return found;
  }

  /** Skips white space, and returns the byte after it. */
  private int peekToken() {
    int next = peek();
    while (next <= ' ' && isSpace(next)) {
      at++;
      next = peek();
    }
    return next;
  }

  private static boolean isSpace(int c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  private boolean skipToken(char expected) {
    peekToken();
    return skip(expected);
  }

  private void requireToken(char expected) {
    if (!skipToken(expected)) {
      throw invalid();
    }
  }

  private JsonException invalid() {
    int characters = new String(bytes, 0, at, UTF_8).length();
    return new JsonException("invalid JSON at character " + (characters + 1));
  }
}

package io.github.firndb.json;

import java.util.HexFormat;
import java.util.Map;

/**
 * Writes compact JSON with the same escapes as the Python and TypeScript clients. Firn recognises a
 * retry by its bytes, so they must not depend on a library's choices.
 */
final class Printer {
  private final StringBuilder out = new StringBuilder(256);

  private Printer() {}

  static String print(Json json) {
    Printer printer = new Printer();
    printer.value(json);
    return printer.out.toString();
  }

  private void value(Json json) {
    if (json.isString()) {
      string(json.asString());
    } else if (json.isNumber()) {
      out.append(json.numberText());
    } else if (json.isBoolean()) {
      out.append(json.asBoolean());
    } else if (json.isObject()) {
      object(json);
    } else if (json.isArray()) {
      array(json);
    } else {
      out.append("null");
    }
  }

  private void object(Json json) {
    String separator = "";
    out.append('{');
    for (Map.Entry<String, Json> field : json.fields().entrySet()) {
      out.append(separator);
      string(field.getKey());
      out.append(':');
      value(field.getValue());
      separator = ",";
    }
    out.append('}');
  }

  private void array(Json json) {
    String separator = "";
    out.append('[');
    for (Json item : json.asList()) {
      out.append(separator);
      value(item);
      separator = ",";
    }
    out.append(']');
  }

  private void string(String text) {
    out.append('"');
    int written = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean reserved = c < ' ' || c == '"' || c == '\\';
      if (Character.isHighSurrogate(c) && Character.isSupplementaryCodePoint(text.codePointAt(i))) {
        i++;
      } else if (reserved || Character.isSurrogate(c)) {
        out.append(text, written, i).append(escape(c));
        written = i + 1;
      }
    }
    out.append(text.substring(written)).append('"');
  }

  private static String escape(char c) {
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\b' -> "\\b";
      case '\f' -> "\\f";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u" + HexFormat.of().toHexDigits(c);
    };
  }
}

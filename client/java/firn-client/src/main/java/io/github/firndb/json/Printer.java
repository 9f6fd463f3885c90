package io.github.firndb.json;

import io.github.firndb.internal.shaded.jackson.JsonGenerator;
import io.github.firndb.internal.shaded.jackson.ObjectWriteContext;
import io.github.firndb.internal.shaded.jackson.StreamWriteConstraints;
import io.github.firndb.internal.shaded.jackson.json.JsonFactory;
import io.github.firndb.internal.shaded.jackson.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;

/**
 * Writes compact JSON with the same escapes as the Python and TypeScript clients. Firn recognises a
 * retry by its bytes, so PrinterTest holds each version of Jackson to them.
 */
final class Printer {
  private static final JsonFactory JACKSON =
      JsonFactory.builder()
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          // A request wraps values that are as deep as Json allows.
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .build();

  private Printer() {}

  static byte[] print(Json json) {
    var utf8 = new ByteArrayOutputStream();
    try (JsonGenerator out = JACKSON.createGenerator(ObjectWriteContext.empty(), utf8)) {
      write(json, out);
    }
    return utf8.toByteArray();
  }

  private static void write(Json json, JsonGenerator out) {
    if (json.isString()) {
      out.writeString(json.asString());
    } else if (json.isNumber()) {
      out.writeNumber(json.numberText());
    } else if (json.isBoolean()) {
      out.writeBoolean(json.asBoolean());
    } else if (json.isObject()) {
      out.writeStartObject();
      json.fields().forEach((name, value) -> write(value, out.writeName(name)));
      out.writeEndObject();
    } else if (json.isArray()) {
      out.writeStartArray();
      json.asList().forEach(item -> write(item, out));
      out.writeEndArray();
    } else {
      out.writeNull();
    }
  }
}

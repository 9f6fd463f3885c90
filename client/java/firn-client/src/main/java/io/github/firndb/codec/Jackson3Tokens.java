package io.github.firndb.codec;

import io.github.firndb.json.Json;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamWriteCapability;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.util.RawValue;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Turns Jackson's tokens into {@link Json}, so that typed and untyped events have the same bytes.
 */
final class Jackson3Tokens {
  private enum Marker {
    /** The first entry of a set or map whose order may differ in another process. */
    UNORDERED
  }

  private Jackson3Tokens() {}

  static Json write(ObjectMapper mapper, Object value) throws JacksonException {
    TokenBuffer tokens = TokenBuffer.forGeneration();
    mapper.writeValue(new MarkingGenerator(tokens, mapper), value);
    try (JsonParser parser = tokens.asParser()) {
      parser.nextToken();
      return read(parser);
    }
  }

  /** Reads the value that starts at the current token. */
  static Json read(JsonParser parser) throws JacksonException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> Json.of(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Scalars.number(parser.getNumberValueDeferred());
      case VALUE_TRUE, VALUE_FALSE -> Json.of(parser.getBooleanValue());
      case VALUE_EMBEDDED_OBJECT -> embedded(parser.getEmbeddedObject());
      case VALUE_NULL -> Json.NULL;
      default -> throw new CodecException("", "expected a value, found " + parser.currentToken());
    };
  }

  private static Json object(JsonParser parser) throws JacksonException {
    Map<String, Json> fields = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      if (isMarker(parser)) {
        fields = new TreeMap<>();
      } else if (fields.put(name, read(parser)) != null) {
        throw new CodecException("", "two fields are named " + name);
      }
    }
    return Json.of(fields);
  }

  private static Json array(JsonParser parser) throws JacksonException {
    Collection<Json> items = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (isMarker(parser)) {
        items = new HashSet<>(); // Json.of sorts a set
      } else if (!items.add(read(parser))) {
        throw new CodecException("", "two items of a set have the same JSON");
      }
    }
    return Json.of(items);
  }

  private static boolean isMarker(JsonParser parser) throws JacksonException {
    return parser.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)
        && parser.getEmbeddedObject() instanceof Marker;
  }

  private static Json embedded(Object value) {
    if (value instanceof RawValue raw) {
      return Json.parse(String.valueOf(raw.rawValue()));
    }
    return Json.of(
        value instanceof byte[] bytes ? Base64.getEncoder().encodeToString(bytes) : value);
  }

  private static final class MarkingGenerator extends JsonGeneratorDelegate {
    private final ObjectMapper mapper;

    MarkingGenerator(TokenBuffer tokens, ObjectMapper mapper) {
      super(tokens, false);
      this.mapper = mapper;
    }

    /** Keeps a UUID from being written as bytes. */
    @Override
    public boolean has(StreamWriteCapability capability) {
      return false;
    }

    @Override
    public JsonGenerator writePOJO(@Nullable Object value) throws JacksonException {
      mapper.writeValue(this, value);
      return this;
    }

    @Override
    public JsonGenerator writeStartArray(@Nullable Object value) throws JacksonException {
      delegate.writeStartArray(value);
      if (Ordering.isSetToSort(value)) {
        delegate.writeEmbeddedObject(Marker.UNORDERED);
      }
      return this;
    }

    @Override
    public JsonGenerator writeStartArray(@Nullable Object value, int size) throws JacksonException {
      writeStartArray(value);
      return this;
    }

    @Override
    public JsonGenerator writeStartObject(@Nullable Object value) throws JacksonException {
      delegate.writeStartObject(value);
      if (Ordering.isMapToSort(value)) {
        delegate.writeName("");
        delegate.writeEmbeddedObject(Marker.UNORDERED);
      }
      return this;
    }

    @Override
    public JsonGenerator writeStartObject(@Nullable Object value, int size)
        throws JacksonException {
      writeStartObject(value);
      return this;
    }
  }
}

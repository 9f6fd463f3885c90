package io.github.firndb.codec;

import static io.github.firndb.codec.Jackson3Support.message;
import static io.github.firndb.codec.Jackson3Support.path;

import io.github.firndb.internal.Libraries;
import io.github.firndb.json.JsonException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * A strict codec on Jackson 3. A field that is unknown, missing, null or of another kind is an
 * error, unless the class allows it. Jackson's annotations work as usual.
 */
public final class Jackson3Codec implements Codec {
  private static final String MALFORMED = "the data is not JSON, or repeats a field";
  private static final String KOTLIN = "tools.jackson.module.kotlin.KotlinModule";

  private final ObjectMapper mapper;
  private final ClassRules rules;
  private final Map<Class<?>, ObjectReader> readers = new ConcurrentHashMap<>();

  private Jackson3Codec(ObjectMapper mapper, ClassRules rules) {
    this.mapper = mapper;
    this.rules = rules;
  }

  /**
   * Returns a codec with its own mapper, and with jackson-module-kotlin if that is present. Before
   * Jackson 3, times need jackson-datatype-jsr310, and Optional needs jackson-datatype-jdk8.
   */
  public static Jackson3Codec create() {
    ObjectMapper mapper = Jackson3Support.newMapper();
    if (Libraries.link(KOTLIN)) {
      try {
        mapper = Jackson3Support.Kotlin.addTo(mapper);
      } catch (LinkageError unusable) {
        // Java's classes do not need it, and the error for a Kotlin class names it.
      }
    }
    return create(mapper);
  }

  /** Returns a codec with a strict copy of the mapper, which keeps its modules and its naming. */
  public static Jackson3Codec create(ObjectMapper mapper) {
    var rules =
        new ClassRules(
            "tools.jackson.module:jackson-module-kotlin",
            Jackson3Support.hasModule(mapper, KOTLIN));
    return new Jackson3Codec(strictCopy(mapper, rules), rules);
  }

  private static ObjectMapper strictCopy(ObjectMapper mapper, ClassRules rules) {
    return mapper
        .rebuild()
        .addModule(new Jackson3Module(rules))
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false)
        .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
        .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .build();
  }

  @Override
  public byte[] encode(Object value) {
    try {
      return Jackson3Tokens.write(mapper, value).toBytes();
    } catch (JacksonException e) {
      throw path(e).failure(message(e), e);
    } catch (JsonException e) {
      throw new CodecException("", String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public <T> T decode(byte[] json, Class<T> type) {
    return read(readers.computeIfAbsent(type, this::readerFor), json, type);
  }

  @Override
  public <T> T decodeState(byte[] json, Class<T> type) {
    ObjectReader reader = readers.computeIfAbsent(type, this::readerFor);
    if (!reader.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)) {
      return read(reader, json, type);
    }
    var skipped = new SkippedFields();
    T state = read(reader.withHandler(new Skipping(skipped)), json, type);
    skipped.refuseMisspelt(json);
    return state;
  }

  private static final class Skipping extends DeserializationProblemHandler {
    private final SkippedFields skipped;

    Skipping(SkippedFields skipped) {
      this.skipped = skipped;
    }

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object owner,
        String name)
        throws JacksonException {
      skipped.add(name, deserializer.getKnownPropertyNames());
      parser.skipChildren();
      return true;
    }
  }

  private <T> T read(ObjectReader reader, byte[] json, Class<T> type) {
    try {
      T value = reader.readValue(json);
      if (value == null) {
        throw new CodecException("", "expected " + type.getSimpleName() + ", found null");
      }
      return value;
    } catch (InvalidDefinitionException e) {
      throw new IllegalArgumentException(
          "Jackson cannot read " + type.getName() + ": " + e.getOriginalMessage(), e);
    } catch (JacksonException e) {
      throw explain(e, json, type);
    } catch (JsonException e) {
      throw new CodecException("", String.valueOf(e.getMessage()), e);
    }
  }

  private ObjectReader readerFor(Class<?> type) {
    ObjectReader reader = mapper.readerFor(type);
    EventType declared = type.getAnnotation(EventType.class);
    return declared != null && declared.ignoreUnknownFields()
        ? reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        : reader;
  }

  private CodecException explain(JacksonException e, byte[] json, Class<?> type) {
    Throwable cause = e.getCause();
    if (e instanceof UnrecognizedPropertyException unknown) {
      String name = unknown.getReferringClass().getSimpleName();
      return path(e).failure(name + " has no such field" + rules.hint(type), null);
    } else if (e instanceof MismatchedInputException mismatch) {
      return path(e).mismatch(json, mismatch.getTargetType(), rules, type);
    } else if (e instanceof ValueInstantiationException rejected && cause != null) {
      String name = rejected.getType().getRawClass().getSimpleName();
      return path(e).failure(name + " rejects the value: " + cause.getMessage(), cause);
    } else if (e instanceof StreamReadException || cause instanceof StreamReadException) {
      return path(e).failure(MALFORMED, null);
    } else if (cause instanceof JsonException || cause instanceof CodecException) {
      return path(e).failure(String.valueOf(cause.getMessage()), null);
    }
    return path(e).failure(message(e), e);
  }
}

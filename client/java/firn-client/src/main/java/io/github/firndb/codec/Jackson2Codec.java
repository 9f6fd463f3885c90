package io.github.firndb.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamReadException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.module.kotlin.KotlinFeature;
import com.fasterxml.jackson.module.kotlin.KotlinModule;
import io.github.firndb.internal.Libraries;
import io.github.firndb.json.JsonException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A strict codec on Jackson 2.18 or a later 2.x. A field that is unknown, missing, null or of
 * another kind is an error, unless the class allows it. Jackson's annotations work as usual.
 */
public final class Jackson2Codec implements Codec {
  private static final String MALFORMED = "the data is not JSON, or repeats a field";
  private static final String KOTLIN = "com.fasterxml.jackson.module.kotlin.KotlinModule";

  private final ObjectMapper mapper;
  private final ClassRules rules;
  private final Map<Class<?>, ObjectReader> readers = new ConcurrentHashMap<>();

  private Jackson2Codec(ObjectMapper mapper, ClassRules rules) {
    this.mapper = mapper;
    this.rules = rules;
  }

  /**
   * Returns a codec with its own mapper. Times need jackson-datatype-jsr310 on the class path, and
   * Optional needs jackson-datatype-jdk8. It loads jackson-module-kotlin if that is present.
   */
  public static Jackson2Codec create() {
    ObjectMapper mapper = new ObjectMapper();
    registerIfPresent(mapper, "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule");
    registerIfPresent(mapper, "com.fasterxml.jackson.datatype.jdk8.Jdk8Module");
    if (Libraries.link(KOTLIN)) {
      try {
        Kotlin.register(mapper);
      } catch (LinkageError tooOld) {
        // Java's classes do not need it, and the error for a Kotlin class names it.
      }
    }
    return create(mapper);
  }

  /** Returns a codec with a strict copy of the mapper, which keeps its modules and its naming. */
  public static Jackson2Codec create(ObjectMapper mapper) {
    var rules =
        new ClassRules(
            "com.fasterxml.jackson.module:jackson-module-kotlin",
            mapper.getRegisteredModuleIds().contains(KOTLIN));
    return new Jackson2Codec(
        mapper
            .copy()
            .registerModule(new Jackson2Module(rules))
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false)
            .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS),
        rules);
  }

  @Override
  public byte[] encode(Object value) {
    try {
      return Jackson2Tokens.write(mapper, value).toBytes();
    } catch (JsonMappingException e) {
      throw path(e).failure(e.getOriginalMessage(), e);
    } catch (IOException | JsonException e) {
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

  /** Is loaded only if the module is present. It stores the same bytes as Jackson 3. */
  private static final class Kotlin {
    static void register(ObjectMapper mapper) {
      mapper.registerModule(
          new KotlinModule.Builder()
              .disable(KotlinFeature.SingletonSupport)
              .enable(KotlinFeature.KotlinPropertyNameAsImplicitName)
              .build());
    }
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
        JsonDeserializer<?> deserializer,
        Object owner,
        String name)
        throws IOException {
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
    } catch (StreamReadException e) {
      throw new CodecException("", MALFORMED);
    } catch (InvalidDefinitionException e) {
      throw new IllegalArgumentException(
          "Jackson cannot read " + type.getName() + ": " + e.getOriginalMessage(), e);
    } catch (JsonMappingException e) {
      throw explain(e, json, type);
    } catch (IOException | JsonException e) {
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

  private CodecException explain(JsonMappingException e, byte[] json, Class<?> type) {
    Throwable cause = e.getCause();
    if (e instanceof UnrecognizedPropertyException unknown) {
      String name = unknown.getReferringClass().getSimpleName();
      return path(e).failure(name + " has no such field" + rules.hint(type), null);
    } else if (e instanceof MismatchedInputException mismatch) {
      return path(e).mismatch(json, mismatch.getTargetType(), rules, type);
    } else if (e instanceof ValueInstantiationException rejected && cause != null) {
      String name = rejected.getType().getRawClass().getSimpleName();
      return path(e).failure(name + " rejects the value: " + cause.getMessage(), cause);
    } else if (cause instanceof StreamReadException) {
      return path(e).failure(MALFORMED, null);
    } else if (cause instanceof JsonException || cause instanceof CodecException) {
      return path(e).failure(String.valueOf(cause.getMessage()), null);
    }
    return path(e).failure(e.getOriginalMessage(), e);
  }

  private static FieldPath path(JsonMappingException e) {
    return new FieldPath(
        e.getPath().stream()
            .map(step -> Objects.toString(step.getFieldName(), String.valueOf(step.getIndex())))
            .toList());
  }

  private static void registerIfPresent(ObjectMapper mapper, String module) {
    if (!Libraries.link(module)) {
      return;
    }
    try {
      mapper.registerModule(
          Class.forName(module)
              .asSubclass(com.fasterxml.jackson.databind.Module.class)
              .getConstructor()
              .newInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          module + " cannot be loaded; use the same version for all of Jackson's jars", e);
    }
  }
}

package io.github.firndb.codec;

import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.module.kotlin.KotlinFeature;
import com.fasterxml.jackson.module.kotlin.KotlinModule;
import io.github.firndb.internal.Libraries;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** What differs from {@link Jackson3Support} by more than a name. */
final class Jackson2Support {
  abstract static class ContextualReader<T> extends JsonDeserializer<T>
      implements ContextualDeserializer {}

  abstract static class ContextualWriter<T> extends JsonSerializer<T>
      implements ContextualSerializer {}

  private Jackson2Support() {}

  static ObjectMapper newMapper() {
    ObjectMapper mapper = new ObjectMapper();
    registerIfPresent(mapper, "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule");
    registerIfPresent(mapper, "com.fasterxml.jackson.datatype.jdk8.Jdk8Module");
    return mapper;
  }

  static boolean hasModule(ObjectMapper mapper, String className) {
    return mapper.getRegisteredModuleIds().contains(className);
  }

  static FieldPath path(IOException e) {
    List<JsonMappingException.Reference> steps =
        e instanceof JsonMappingException located ? located.getPath() : List.of();
    return new FieldPath(
        steps.stream()
            .map(step -> Objects.toString(step.getFieldName(), String.valueOf(step.getIndex())))
            .toList());
  }

  static String message(IOException e) {
    return e instanceof JsonMappingException located
        ? located.getOriginalMessage()
        : String.valueOf(e.getMessage());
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

  /** Is loaded only if the module is present. It stores the same bytes as Jackson 3. */
  static final class Kotlin {
    static ObjectMapper addTo(ObjectMapper mapper) {
      return mapper.registerModule(
          new KotlinModule.Builder()
              .disable(KotlinFeature.SingletonSupport)
              .enable(KotlinFeature.KotlinPropertyNameAsImplicitName)
              .build());
    }
  }
}

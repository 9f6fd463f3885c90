package io.github.firndb.codec;

import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.module.kotlin.KotlinFeature;
import tools.jackson.module.kotlin.KotlinModule;

/**
 * What differs from {@link Jackson2Support} by more than a name. The build makes the other classes
 * for Jackson 2 from those for Jackson 3, with the renames in src/main/ant/jackson2.xml.
 */
final class Jackson3Support {
  abstract static class ContextualReader<T> extends ValueDeserializer<T> {}

  abstract static class ContextualWriter<T> extends ValueSerializer<T> {}

  private Jackson3Support() {}

  /** Stores the same bytes as Jackson 2. */
  static ObjectMapper newMapper() {
    return JsonMapper.builder()
        .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
        .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
        .build();
  }

  static boolean hasModule(ObjectMapper mapper, String className) {
    return mapper.registeredModules().stream()
        .anyMatch(module -> module.getClass().getName().equals(className));
  }

  static FieldPath path(JacksonException e) {
    return new FieldPath(
        e.getPath().stream()
            .map(step -> Objects.toString(step.getPropertyName(), String.valueOf(step.getIndex())))
            .toList());
  }

  static String message(JacksonException e) {
    return e.getOriginalMessage();
  }

  /** Is loaded only if the module is present. */
  static final class Kotlin {
    static ObjectMapper addTo(ObjectMapper mapper) {
      KotlinModule module =
          new KotlinModule.Builder()
              .disable(KotlinFeature.StrictNullChecks) // it refuses a null in List<List<String?>>
              .disable(KotlinFeature.SingletonSupport)
              .build();
      return mapper.rebuild().addModule(module).build();
    }
  }
}

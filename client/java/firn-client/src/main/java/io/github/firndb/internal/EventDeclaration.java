package io.github.firndb.internal;

import io.github.firndb.codec.ErasedData;
import io.github.firndb.codec.EventType;
import io.github.firndb.codec.UnknownType;
import java.lang.reflect.Modifier;

/** The event type and schema version that a class represents. */
record EventDeclaration(String type, int schema) {
  private static final String IN_KOTLIN =
      "; in Kotlin use a data class, and a jvmTarget from 17, below which no class is sealed";

  private static final ClassValue<EventDeclaration> CACHE =
      new ClassValue<>() {
        @Override
        protected EventDeclaration computeValue(Class<?> eventClass) {
          return read(eventClass);
        }
      };

  static EventDeclaration of(Class<?> eventClass) {
    return CACHE.get(eventClass);
  }

  private static EventDeclaration read(Class<?> eventClass) {
    String name = eventClass.getName();
    if (eventClass.isAnnotationPresent(UnknownType.class)
        || eventClass.isAnnotationPresent(ErasedData.class)) {
      throw new IllegalArgumentException(
          name + " only represents events that cannot be read; pass an event's own class");
    }
    EventType declared = eventClass.getAnnotation(EventType.class);
    if (declared == null && KotlinClasses.isRecordOrData(eventClass)) {
      return new EventDeclaration(eventClass.getSimpleName(), 1);
    }
    if (declared == null || Modifier.isAbstract(eventClass.getModifiers())) {
      throw new IllegalArgumentException(
          name
              + " is not the class of an event; use a record or a class with @EventType, and a"
              + " sealed interface to read several"
              + (KotlinClasses.isKotlin(eventClass) ? IN_KOTLIN : ""));
    }
    if (declared.schema() < 1) {
      throw new IllegalArgumentException(
          "the schema version of " + name + " is " + declared.schema() + "; use 1 or higher");
    }
    return new EventDeclaration(
        declared.value().isEmpty() ? eventClass.getSimpleName() : declared.value(),
        declared.schema());
  }
}

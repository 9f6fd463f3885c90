package io.github.firndb.internal;

import io.github.firndb.codec.ErasedData;
import io.github.firndb.codec.EventType;
import io.github.firndb.codec.UnknownType;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The event classes under a sealed interface, by type and version. It never changes once built. */
final class EventHierarchy {
  private static final ClassValue<EventHierarchy> CACHE =
      new ClassValue<>() {
        @Override
        protected EventHierarchy computeValue(Class<?> root) {
          EventHierarchy hierarchy = new EventHierarchy();
          concreteClasses(root).distinct().forEach(hierarchy::add);
          return hierarchy;
        }
      };

  private final Map<String, NavigableMap<Long, Class<?>>> byType = new LinkedHashMap<>();
  private @Nullable CatchAll unknown;
  private @Nullable CatchAll erased;

  private EventHierarchy() {}

  static EventHierarchy of(Class<?> root) {
    return CACHE.get(root);
  }

  List<String> types() {
    return List.copyOf(byType.keySet());
  }

  @Nullable NavigableMap<Long, Class<?>> versions(String type) {
    return byType.get(type);
  }

  @Nullable CatchAll unknown() {
    return unknown;
  }

  @Nullable CatchAll erased() {
    return erased;
  }

  private static Stream<Class<?>> concreteClasses(Class<?> type) {
    if (!type.isSealed()) {
      return Stream.of(type);
    }
    Stream<Class<?>> below =
        Arrays.stream(type.getPermittedSubclasses()).flatMap(EventHierarchy::concreteClasses);
    if (!Modifier.isAbstract(type.getModifiers())) {
      return Stream.concat(Stream.of(type), below);
    }
    if (type.isAnnotationPresent(EventType.class)) {
      throw new IllegalArgumentException(
          "@EventType on " + type.getName() + " is not inherited; put it on each record");
    }
    return below;
  }

  private void add(Class<?> type) {
    boolean takesUnknown = type.isAnnotationPresent(UnknownType.class);
    boolean takesErased = type.isAnnotationPresent(ErasedData.class);
    if (takesUnknown) {
      unknown = only(unknown, type, "@UnknownType");
    }
    if (takesErased) {
      erased = only(erased, type, "@ErasedData");
    }
    if (takesUnknown || takesErased) {
      return;
    }
    EventDeclaration declared = EventDeclaration.of(type);
    Class<?> other =
        byType
            .computeIfAbsent(declared.type(), name -> new TreeMap<>())
            .put((long) declared.schema(), type);
    if (other != null) {
      throw ambiguous(other, type, declared.type() + " in version " + declared.schema());
    }
  }

  private static CatchAll only(@Nullable CatchAll other, Class<?> type, String role) {
    if (other != null) {
      throw ambiguous(other.constructor().getDeclaringClass(), type, role);
    }
    return CatchAll.of(type);
  }

  private static IllegalArgumentException ambiguous(Class<?> one, Class<?> other, String role) {
    return new IllegalArgumentException(
        "%s and %s are both %s; read with only one of them"
            .formatted(one.getName(), other.getName(), role));
  }
}

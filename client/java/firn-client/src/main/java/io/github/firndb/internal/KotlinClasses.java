package io.github.firndb.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognises Kotlin's classes by what its compiler generates, without its libraries. */
public final class KotlinClasses {
  private static final ClassValue<Boolean> IS_DATA =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          boolean isLibrary = type.getName().startsWith("kotlin."); // such as Pair, or EmptyList
          return isKotlin(type)
              && !isLibrary
              && (hasMethod(type, "component1([-$].*)?") || singleton(type).isPresent());
        }
      };

  private KotlinClasses() {}

  /** Reports whether Kotlin's compiler has made the class. */
  public static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
  }

  /** Reports whether an application's class is a data class or an object. */
  public static boolean isData(Class<?> type) {
    return IS_DATA.get(type);
  }

  /** Reports whether the class is a record, or what Kotlin has in its place. */
  public static boolean isRecordOrData(Class<?> type) {
    return type.isRecord() || isData(type);
  }

  /** Returns the fields of a class's own properties, without those of delegates such as lazy. */
  public static List<Field> fields(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .filter(field -> !field.getName().contains("$delegate"))
        .toList();
  }

  /** Refuses a class that Jackson would store in its internal form, or read without checks. */
  public static void checkStorable(Class<?> type) {
    if (!isKotlin(type) || Enum.class.isAssignableFrom(type)) {
      return;
    }
    // A method that returns a value class has a hyphen in its name.
    boolean hasValueClass =
        hasMethod(type, isData(type) ? "component\\d+-.*" : "box-impl|get.+-.+");
    if (hasValueClass || type.getName().matches("kotlin\\.(time|uuid)\\..*")) {
      throw new IllegalArgumentException(
          type.getName()
              + " is or has a value class, an unsigned number, or a time or Uuid of Kotlin; use a"
              + " data class, the underlying type, or a class of java.time or java.util");
    }
  }

  /** Returns the one instance of an object, or null for any other class. */
  public static @Nullable Object instance(Class<?> type) {
    Field field = singleton(type).orElse(null);
    try {
      if (field == null) {
        return null;
      }
      field.trySetAccessible();
      return field.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException("cannot access " + field + "; open its package", e);
    }
  }

  /** Returns the field that holds the instance of an object. */
  static Optional<Field> singleton(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
        .filter(field -> isKotlin(type) && !type.isAnonymousClass())
        .findAny();
  }

  private static boolean hasMethod(Class<?> type, String pattern) {
    return Stream.of(type.getDeclaredMethods())
        .anyMatch(method -> method.getName().matches(pattern));
  }
}

package io.github.firndb.codec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.github.firndb.internal.KotlinClasses;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which properties of a class are stored, for both versions of Jackson.
 *
 * @param kotlinModule the artifact of Jackson's Kotlin module
 * @param hasKotlinModule whether the mapper has it; if not, Kotlin's classes follow Java's rules
 */
record ClassRules(String kotlinModule, boolean hasKotlinModule) implements Serializable {
  private static final String IF_PUBLIC =
      "If it is public, rename it, or enable KotlinPropertyNameAsImplicitName in your own mapper";

  Component component(Member creator, int index) {
    Component component = Component.of(creator, index);
    return appliesKotlin(creator.getDeclaringClass())
        ? KotlinParameters.refine(component, creator, index)
        : component;
  }

  /**
   * Returns whether a property comes from a helper method, such as isEmpty(). It refuses a property
   * of a data class that has a value of its own, which equals() would not miss.
   */
  boolean isDerived(Class<?> owner, String property, boolean isParameter) {
    if (owner.isRecord()) {
      return Component.find(owner, property) == null;
    } else if (isParameter || !hasKotlinModule || !KotlinClasses.isData(owner)) {
      return false;
    }
    if (allFields(owner).anyMatch(field -> field.getName().equals(property))) {
      throw outsideCreator(owner, property);
    }
    return true;
  }

  /**
   * Refuses a class with a property that Jackson does not write, and that would be read as null or
   * as a default value. A class is all of its properties, unless a creator says otherwise.
   *
   * @param written the names of the properties that Jackson writes
   * @param optional the names of the creator's parameters that the data may lack
   */
  void refuseHidden(
      Class<?> owner, List<String> written, List<String> optional, Set<String> ignored) {
    List<String> hidden = new ArrayList<>(optional);
    boolean isAllStored = !hasJsonCreator(owner);
    for (Field field : allFields(owner).toList()) {
      if (Modifier.isPublic(field.getModifiers()) || field.isAnnotationPresent(JsonIgnore.class)) {
        hidden.remove(field.getName());
      } else if (isAllStored) {
        hidden.add(field.getName());
      }
    }
    hidden.removeIf(name -> written.contains(name) || ignored.contains(name));
    if (!hidden.isEmpty()) {
      throw new IllegalArgumentException(
          "%s would be stored without \"%s\"; make the property public, or use @JsonIgnore. %s"
              .formatted(owner.getName(), hidden.get(0), IF_PUBLIC));
    }
  }

  boolean appliesKotlin(Class<?> type) {
    return hasKotlinModule && KotlinClasses.isKotlin(type);
  }

  /** Jackson notices a missing field only if it is a parameter of a creator. */
  IllegalArgumentException outsideCreator(Class<?> owner, String property) {
    String remedy = "make it a record, or use a @JsonCreator";
    if (lacksModule(owner)) {
      remedy = addModule();
    } else if (KotlinClasses.isKotlin(owner)) {
      remedy = "declare it in the primary constructor, compute it with get(), or use @JsonIgnore";
    }
    return new IllegalArgumentException(
        "%s could lack \"%s\" unnoticed; %s".formatted(owner.getName(), property, remedy));
  }

  /** Refuses a Kotlin class that Jackson cannot read as Kotlin means it. */
  void checkReadable(Class<?> type, boolean hasCreator) {
    KotlinClasses.checkStorable(type);
    if (lacksModule(type) && !hasCreator) {
      throw new IllegalArgumentException(type.getName() + " cannot be read; " + addModule());
    }
  }

  /** Returns the end of the message for a null that a class refuses. */
  String notNullable(Class<?> type) {
    return appliesKotlin(type) ? "not nullable" : "not @Nullable";
  }

  /** Returns an addition to the message for data that does not fit a class. */
  String hint(Class<?> type) {
    return lacksModule(type) ? "; for Kotlin's ?, default values and names, " + addModule() : "";
  }

  private static Stream<Field> allFields(Class<?> owner) {
    return Stream.<Class<?>>iterate(owner, type -> type != null, Class::getSuperclass)
        .flatMap(type -> KotlinClasses.fields(type).stream());
  }

  private static boolean hasJsonCreator(Class<?> owner) {
    return Stream.of(owner.getDeclaredConstructors())
        .anyMatch(constructor -> constructor.isAnnotationPresent(JsonCreator.class));
  }

  private boolean lacksModule(Class<?> type) {
    return !hasKotlinModule && KotlinClasses.isKotlin(type);
  }

  private String addModule() {
    return "add the dependency "
        + kotlinModule
        + " in your version of Jackson, and register it if the mapper is your own";
  }
}

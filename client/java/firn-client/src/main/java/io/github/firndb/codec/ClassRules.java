package io.github.firndb.codec;

import io.github.firndb.internal.KotlinClasses;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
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
    boolean hasField =
        Stream.<Class<?>>iterate(owner, type -> type != null, Class::getSuperclass)
            .flatMap(type -> KotlinClasses.fields(type).stream())
            .anyMatch(field -> field.getName().equals(property));
    if (hasField) {
      throw outsideCreator(owner, property);
    }
    return true;
  }

  /** Refuses a data class with a property that Jackson does not see. */
  void refuseHidden(Class<?> owner, List<String> written, Set<String> ignored) {
    for (Field field : KotlinClasses.fields(owner)) {
      boolean isHidden = !written.contains(field.getName()) && !ignored.contains(field.getName());
      if (isHidden && KotlinClasses.isData(owner)) {
        throw new IllegalArgumentException(
            "%s would be stored without \"%s\"; make the property public, or use @JsonIgnore"
                .formatted(owner.getName(), field.getName()));
      }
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
    if (lacksModule(type)) {
      return "not @Nullable; for ? and default values, " + addModule();
    }
    return KotlinClasses.isKotlin(type) ? "not nullable" : "not @Nullable";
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

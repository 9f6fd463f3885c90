package io.github.firndb.codec;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.github.firndb.json.Json;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a record component, or another parameter of a creator, allows. */
record Component(DeclaredType type, boolean nullable, boolean hasDefault) {
  private static final Set<Class<?>> OPTIONALS =
      Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

  /** Types that promise an order which is not stored. */
  private static final Set<Class<?>> ORDERED =
      Set.of(LinkedHashSet.class, SequencedSet.class, SequencedMap.class);

  static Component of(Member creator, int index) {
    Parameter parameter = ((Executable) creator).getParameters()[index];
    // Some compilers do not copy a component's annotations to a compact constructor.
    RecordComponent component = find(creator.getDeclaringClass(), parameter.getName());
    DeclaredType type =
        DeclaredType.of(
            component == null ? parameter.getAnnotatedType() : component.getAnnotatedType());
    for (DeclaredType part : Stream.concat(Stream.of(type), type.contents()).toList()) {
      if (ORDERED.contains(part.raw())) {
        throw new IllegalArgumentException(
            "the %s in \"%s\" could lose its order; use a List, or a LinkedHashMap for a map"
                .formatted(part.raw().getSimpleName(), parameter.getName()));
      }
    }
    boolean onAccessor = component != null && DeclaredType.isMarked(component.getAccessor());
    boolean nullable = allowsNull(type) || DeclaredType.isMarked(parameter) || onAccessor;
    return new Component(type, nullable, /* hasDefault= */ false);
  }

  /** Returns whether the data must have the field, or null to leave that to the annotations. */
  @Nullable Boolean required() {
    return (nullable || hasDefault) ? null : Boolean.TRUE;
  }

  /** Returns Jackson's rules for null. Both of its versions share these annotations. */
  JsonSetter.Value nulls() {
    Nulls required = type.raw() == Json.class ? Nulls.AS_EMPTY : Nulls.FAIL;
    return JsonSetter.Value.construct(nullable ? Nulls.SET : required, contentNulls());
  }

  /** Jackson has one rule for all levels of nested collections, so it gets the most lenient one. */
  private Nulls contentNulls() {
    return type.contents().anyMatch(item -> takesNull(item) || item.raw() == Json.class)
        ? Nulls.SET
        : Nulls.FAIL;
  }

  /** Returns whether a null item is read as {@link Json#NULL}. */
  boolean hasJsonItems() {
    return Stream.concat(Stream.of(type), type.contents())
        .filter(container -> container.raw() != Optional.class)
        .flatMap(container -> container.arguments().stream())
        .anyMatch(item -> item.raw() == Json.class && !allowsNull(item));
  }

  /** Returns whether Jackson's rule may be too lenient, so that {@link #checkItems} is needed. */
  boolean needsItemCheck() {
    return contentNulls() == Nulls.SET
        && type.arguments().stream().anyMatch(item -> !item.arguments().isEmpty());
  }

  /** Refuses a null at any level of the value that does not allow one. */
  static void checkItems(Object value, DeclaredType type) {
    List<DeclaredType> arguments = type.arguments();
    if (arguments.size() != (value instanceof Map ? 2 : 1)) {
      return; // the items have no declared type
    }
    DeclaredType itemType = arguments.getLast();
    if (itemType.raw() == WildcardType.class) {
      itemType = itemType.arguments().get(0);
    }
    for (Object item : items(value)) {
      if (item != null) {
        checkItems(item, itemType);
      } else if (!takesNull(itemType)) {
        throw new CodecException("", "an item is null, but is not @Nullable");
      }
    }
  }

  private static Collection<?> items(Object value) {
    return switch (value) {
      case Map<?, ?> map -> map.values();
      case Object[] array -> Arrays.asList(array);
      case Optional<?> optional -> optional.stream().toList();
      case Collection<?> collection -> collection;
      default -> List.of();
    };
  }

  private static boolean takesNull(DeclaredType item) {
    return allowsNull(item) || item.raw() == Object.class;
  }

  static @Nullable RecordComponent find(Class<?> owner, String name) {
    if (!owner.isRecord()) {
      return null;
    }
    return Stream.of(owner.getRecordComponents())
        .filter(component -> component.getName().equals(name))
        .findFirst()
        .orElse(null);
  }

  private static boolean allowsNull(DeclaredType type) {
    return type.marked() || OPTIONALS.contains(type.raw());
  }
}

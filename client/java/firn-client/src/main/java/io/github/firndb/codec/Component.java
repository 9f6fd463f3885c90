package io.github.firndb.codec;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.github.firndb.json.Json;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a record component, or another parameter of a creator, allows. Any annotation that is named
 * Nullable and kept at run time counts.
 */
record Component(AnnotatedType type, boolean nullable) {
  private static final Set<Class<?>> OPTIONALS =
      Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

  /** Types that promise an order which is not stored. Java 17 lacks two of the classes. */
  private static final Set<String> ORDERED =
      Set.of("java.util.LinkedHashSet", "java.util.SequencedSet", "java.util.SequencedMap");

  static Component of(Member creator, int index) {
    Parameter parameter = ((Executable) creator).getParameters()[index];
    // Some compilers do not copy a component's annotations to a compact constructor.
    RecordComponent component = find(creator.getDeclaringClass(), parameter.getName());
    AnnotatedType type =
        component == null ? parameter.getAnnotatedType() : component.getAnnotatedType();
    for (AnnotatedType part : Stream.concat(Stream.of(type), contents(type)).toList()) {
      if (ORDERED.contains(raw(part).getName())) {
        throw new IllegalArgumentException(
            "the %s in \"%s\" could lose its order; use a List, or a LinkedHashMap for a map"
                .formatted(raw(part).getSimpleName(), parameter.getName()));
      }
    }
    boolean onAccessor = component != null && isAnnotated(component.getAccessor());
    return new Component(type, allowsNull(type) || isAnnotated(parameter) || onAccessor);
  }

  /** Returns whether a property comes from a record's helper method, such as isEmpty(). */
  static boolean isDerived(Class<?> owner, String property) {
    return owner.isRecord() && find(owner, property) == null;
  }

  /** Returns Jackson's rules for null. Both of its versions share these annotations. */
  JsonSetter.Value nulls() {
    Nulls required = raw(type) == Json.class ? Nulls.AS_EMPTY : Nulls.FAIL;
    return JsonSetter.Value.construct(nullable ? Nulls.SET : required, contentNulls());
  }

  /** Jackson has one rule for all levels of nested collections, so it gets the most lenient one. */
  private Nulls contentNulls() {
    return contents(type).anyMatch(item -> takesNull(item) || raw(item) == Json.class)
        ? Nulls.SET
        : Nulls.FAIL;
  }

  /** Returns whether a null item is read as {@link Json#NULL}. */
  boolean hasJsonItems() {
    return Stream.concat(Stream.of(type), contents(type))
        .filter(container -> raw(container) != Optional.class)
        .flatMap(Component::arguments)
        .anyMatch(item -> raw(item) == Json.class && !allowsNull(item));
  }

  /** Returns whether Jackson's rule may be too lenient, so that {@link #checkItems} is needed. */
  boolean needsItemCheck() {
    return contentNulls() == Nulls.SET
        && arguments(type).flatMap(Component::arguments).findAny().isPresent();
  }

  /** Refuses a null at any level of the value that does not allow one. */
  static void checkItems(Object value, AnnotatedType type) {
    List<AnnotatedType> arguments = arguments(type).toList();
    if (arguments.size() != (value instanceof Map ? 2 : 1)) {
      return; // the items have no declared type
    }
    AnnotatedType itemType = arguments.get(arguments.size() - 1);
    if (itemType instanceof AnnotatedWildcardType wildcard) {
      itemType = wildcard.getAnnotatedUpperBounds()[0];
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
    if (value instanceof Map<?, ?> map) {
      return map.values();
    } else if (value instanceof Object[] array) {
      return Arrays.asList(array);
    } else if (value instanceof Optional<?> optional) {
      return optional.stream().toList();
    }
    return value instanceof Collection<?> collection ? collection : List.of();
  }

  private static boolean takesNull(AnnotatedType item) {
    return allowsNull(item) || raw(item) == Object.class;
  }

  private static Stream<AnnotatedType> contents(AnnotatedType type) {
    return arguments(type).flatMap(item -> Stream.concat(Stream.of(item), contents(item)));
  }

  private static Stream<AnnotatedType> arguments(AnnotatedType type) {
    Stream<AnnotatedType> direct = Stream.empty();
    if (type instanceof AnnotatedParameterizedType generic) {
      direct = Stream.of(generic.getAnnotatedActualTypeArguments());
    } else if (type instanceof AnnotatedArrayType array) {
      direct = Stream.of(array.getAnnotatedGenericComponentType());
    } else if (type instanceof AnnotatedWildcardType wildcard) {
      direct = Stream.of(wildcard.getAnnotatedUpperBounds());
    }
    return direct;
  }

  private static @Nullable RecordComponent find(Class<?> owner, String name) {
    if (!owner.isRecord()) {
      return null;
    }
    return Stream.of(owner.getRecordComponents())
        .filter(component -> component.getName().equals(name))
        .findFirst()
        .orElse(null);
  }

  private static boolean allowsNull(AnnotatedType type) {
    return isAnnotated(type) || OPTIONALS.contains(raw(type));
  }

  /** Returns void for a wildcard, a type variable or a generic array. */
  private static Class<?> raw(AnnotatedType annotated) {
    Type type =
        annotated.getType() instanceof ParameterizedType generic
            ? generic.getRawType()
            : annotated.getType();
    return type instanceof Class<?> plain ? plain : void.class;
  }

  private static boolean isAnnotated(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getSimpleName().equals("Nullable"));
  }
}

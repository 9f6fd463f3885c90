package io.github.firndb.codec;

import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.stream.Stream;

/**
 * A type as Java or Kotlin declares it.
 *
 * @param raw WildcardType for a wildcard, and void for a type variable or a generic array
 * @param marked whether it has Kotlin's ?, or any annotation that is named Nullable
 * @param arguments the type arguments, an array's item, or a wildcard's bound
 */
record DeclaredType(Class<?> raw, boolean marked, List<DeclaredType> arguments) {
  static DeclaredType of(AnnotatedType annotated) {
    Type type = annotated.getType();
    Stream<AnnotatedType> arguments = Stream.empty();
    if (annotated instanceof AnnotatedParameterizedType generic) {
      type = ((ParameterizedType) type).getRawType();
      arguments = Stream.of(generic.getAnnotatedActualTypeArguments());
    } else if (annotated instanceof AnnotatedArrayType array) {
      arguments = Stream.of(array.getAnnotatedGenericComponentType());
    } else if (annotated instanceof AnnotatedWildcardType wildcard) {
      type = WildcardType.class;
      arguments = Stream.of(wildcard.getAnnotatedUpperBounds());
    }
    return new DeclaredType(
        type instanceof Class<?> plain ? plain : void.class,
        isMarked(annotated),
        arguments.map(DeclaredType::of).toList());
  }

  static boolean isMarked(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getSimpleName().equals("Nullable"));
  }

  /** Returns the arguments of all levels. */
  Stream<DeclaredType> contents() {
    return arguments.stream().flatMap(item -> Stream.concat(Stream.of(item), item.contents()));
  }
}

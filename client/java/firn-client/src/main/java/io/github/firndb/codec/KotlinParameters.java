package io.github.firndb.codec;

import io.github.firndb.internal.Libraries;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KType;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.Nullable;

/** All that touches kotlin-reflect, which comes with Jackson's Kotlin module. */
final class KotlinParameters {
  static {
    Libraries.link("kotlin.reflect.KType");
    Libraries.link("kotlin.reflect.jvm.ReflectJvmMapping");
  }

  private KotlinParameters() {}

  /** Adds what only Kotlin knows about a parameter: its question marks and its default value. */
  static Component refine(Component component, Member creator, int index) {
    KFunction<?> function =
        creator instanceof Constructor<?> constructor
            ? ReflectJvmMapping.getKotlinFunction(constructor)
            : ReflectJvmMapping.getKotlinFunction((Method) creator);
    List<KParameter> parameters =
        function == null
            ? List.of()
            : function.getParameters().stream()
                .filter(parameter -> parameter.getKind() == KParameter.Kind.VALUE)
                .toList();
    if (index >= parameters.size()) {
      return component; // the compiler has generated this creator
    }
    KParameter parameter = parameters.get(index);
    DeclaredType type = declared(parameter.getType());
    return new Component(type, component.nullable() || type.marked(), parameter.isOptional());
  }

  private static DeclaredType declared(@Nullable KType type) {
    if (type == null) { // a star, as in List<*>
      return new DeclaredType(void.class, true, List.of());
    }
    Class<?> raw =
        type.getClassifier() instanceof KClass<?> known
            ? JvmClassMappingKt.getJavaClass(known)
            : void.class;
    return new DeclaredType(
        raw == Object.class ? void.class : raw, // unlike Object, Any excludes null
        type.isMarkedNullable(),
        type.getArguments().stream().map(argument -> declared(argument.getType())).toList());
  }
}

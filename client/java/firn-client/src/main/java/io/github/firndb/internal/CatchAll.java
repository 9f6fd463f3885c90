package io.github.firndb.internal;

import io.github.firndb.Payload;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record or data class that represents events of unknown types, or erased ones. */
record CatchAll(Constructor<?> constructor, @Nullable Field singleton) {
  static CatchAll of(Class<?> type) {
    String problem =
        type.getName()
            + " cannot represent other events; make it a record with one Payload or no component";
    if (!type.isRecord() && !KotlinClasses.isData(type)) {
      throw new IllegalArgumentException(problem);
    }
    try {
      Constructor<?> constructor =
          KotlinClasses.fields(type).isEmpty()
              ? type.getDeclaredConstructor()
              : type.getDeclaredConstructor(Payload.class);
      constructor.setAccessible(true);
      Optional<Field> singleton = KotlinClasses.singleton(type);
      singleton.ifPresent(Field::trySetAccessible);
      return new CatchAll(constructor, singleton.orElse(null));
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  Object create(Payload data) {
    try {
      if (singleton != null) {
        return singleton.get(null);
      }
      return constructor.getParameterCount() == 0
          ? constructor.newInstance()
          : constructor.newInstance(data);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the constructor of " + constructor.getName() + " failed", e);
    }
  }
}

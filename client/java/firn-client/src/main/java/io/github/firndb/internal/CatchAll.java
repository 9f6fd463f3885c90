package io.github.firndb.internal;

import io.github.firndb.Payload;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.Nullable;

/** A record or data class that represents events of unknown types, or erased ones. */
record CatchAll(Constructor<?> constructor, @Nullable Object singleton) {
  static CatchAll of(Class<?> type) {
    String problem =
        type.getName()
            + " cannot represent other events; make it a record with one Payload or no component";
    if (!KotlinClasses.isRecordOrData(type)) {
      throw new IllegalArgumentException(problem);
    }
    try {
      Constructor<?> constructor =
          KotlinClasses.fields(type).isEmpty()
              ? type.getDeclaredConstructor()
              : type.getDeclaredConstructor(Payload.class);
      constructor.setAccessible(true);
      return new CatchAll(constructor, KotlinClasses.instance(type));
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  Object create(Payload data) {
    if (singleton != null) {
      return singleton;
    }
    try {
      return constructor.getParameterCount() == 0
          ? constructor.newInstance()
          : constructor.newInstance(data);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the constructor of " + constructor.getName() + " failed", e);
    }
  }
}

package io.github.firndb.internal;

import io.github.firndb.Payload;
import java.lang.reflect.Constructor;

/** A record that represents events of unknown types, or erased ones. */
record CatchAll(Constructor<?> constructor) {
  static CatchAll of(Class<?> type) {
    String problem =
        type.getName()
            + " cannot represent other events; make it a record with one Payload or no component";
    if (!type.isRecord()) {
      throw new IllegalArgumentException(problem);
    }
    try {
      Constructor<?> constructor =
          type.getRecordComponents().length == 0
              ? type.getDeclaredConstructor()
              : type.getDeclaredConstructor(Payload.class);
      constructor.setAccessible(true);
      return new CatchAll(constructor);
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  Object create(Payload data) {
    try {
      return constructor.getParameterCount() == 0
          ? constructor.newInstance()
          : constructor.newInstance(data);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the constructor of " + constructor.getName() + " failed", e);
    }
  }
}

package io.github.firndb.axon;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import org.axonframework.conversion.Converter;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.jspecify.annotations.Nullable;

/** Bridges what differs between the releases of Axon 5, whose storage interface is internal. */
final class AxonVersions {
  private static final List<String> TERMINAL_MESSAGE_CLASSES =
      List.of(
          "org.axonframework.eventsourcing.eventstore.TerminalEventMessage",
          "org.axonframework.messaging.eventhandling.TerminalEventMessage");

  private final EventMessage terminalMessage = findTerminalMessage();
  private final Optional<Method> withConverter =
      find(GenericEventMessage.class, "withConverter", Converter.class);

  /** Fails if the engine cannot work with the release on the class path. */
  AxonVersions() {
    checkImplemented(FirnEventStorageEngine.class);
    checkImplemented(FirnTrackingToken.class);
    checkImplemented(HistoryMarker.class);
    checkImplemented(PendingAppend.class);
    checkImplemented(SourcingStream.class);
    checkImplemented(LiveStream.class);
    if (find(SourcingCondition.class, "start").isEmpty()) {
      throw incompatible("it lacks SourcingCondition.start()", null);
    }
  }

  /** Returns the message that carries the consistency marker after an entity's events. */
  EventMessage terminalMessage() {
    return terminalMessage;
  }

  /** Lets a message convert its own payload, in the releases that can. */
  EventMessage attach(GenericEventMessage message, Converter converter) {
    if (withConverter.isEmpty()) {
      return message;
    }
    try {
      return (EventMessage) withConverter.get().invoke(message, converter);
    } catch (ReflectiveOperationException e) {
      throw incompatible("GenericEventMessage.withConverter() failed", e);
    }
  }

  static void checkImplemented(Class<?> type) {
    for (Method method : type.getMethods()) {
      if (Modifier.isAbstract(method.getModifiers())) {
        throw incompatible("it requires " + method, null);
      }
    }
  }

  private static EventMessage findTerminalMessage() {
    ReflectiveOperationException failure = null;
    for (String name : TERMINAL_MESSAGE_CLASSES) {
      try {
        return (EventMessage) Class.forName(name).getField("INSTANCE").get(null);
      } catch (ReflectiveOperationException e) {
        failure = e;
      }
    }
    throw incompatible("it lacks TerminalEventMessage", failure);
  }

  private static Optional<Method> find(Class<?> type, String name, Class<?>... parameters) {
    try {
      return Optional.of(type.getMethod(name, parameters));
    } catch (NoSuchMethodException e) {
      return Optional.empty();
    }
  }

  static IllegalStateException incompatible(String reason, @Nullable Throwable cause) {
    return new IllegalStateException(
        "firn-axon does not work with this version of Axon Framework: "
            + reason
            + "; use Axon 5.0.1 or 5.3.1, or upgrade firn-axon",
        cause);
  }
}

package io.github.firndb.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Revision;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.CodecException;
import io.github.firndb.error.DecodeException;
import io.github.firndb.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The classes that one reader gives to stored events. There is no global registry. */
public final class EventClasses<E> {
  private static final byte[] NO_FIELDS = "{}".getBytes(UTF_8);
  private static final byte[] NULL = "null".getBytes(UTF_8);

  private final Class<E> root;
  private final Codec codec;

  /** Null if events stay untyped. */
  private final @Nullable EventHierarchy hierarchy;

  private EventClasses(Class<E> root, Codec codec) {
    this.root = root;
    this.codec = codec;
    this.hierarchy = root.equals(Payload.class) ? null : EventHierarchy.of(root);
  }

  /** Takes a sealed interface, one event class, or {@code Payload.class} for untyped events. */
  public static <E> EventClasses<E> of(Class<E> root, Codec codec) {
    return new EventClasses<>(root, codec);
  }

  /** Returns the event type of a class. */
  public static String typeOf(Class<?> eventClass) {
    return EventDeclaration.of(eventClass).type();
  }

  /** Returns the schema version of a class. */
  public static int schemaOf(Class<?> eventClass) {
    return EventDeclaration.of(eventClass).schema();
  }

  /** Returns the event types of a class or a sealed interface: at least one, and each once. */
  public static List<String> typesOf(Class<?> root) {
    List<String> types = EventHierarchy.of(root).types();
    if (types.isEmpty()) { // a query would take that for "any type"
      throw new IllegalArgumentException(
          root.getName() + " names no event type; pass an event's class");
    }
    return types;
  }

  /** Encodes an event, unless its own class would refuse or misread the data. */
  public static byte[] encode(Object event, Codec codec) {
    try {
      byte[] data = codec.encode(event);
      new ReadBack(codec).compare(event, codec.decode(data, event.getClass()), "");
      return data;
    } catch (CodecException e) {
      throw new IllegalArgumentException(
          "this " + event.getClass().getSimpleName() + " cannot be stored: " + e.getMessage(), e);
    }
  }

  /** Decodes the state of a fold. {@code Json.class} needs no codec. */
  public static <T> T decodeState(
      Json state, Class<T> type, Codec codec, String stream, @Nullable Revision revision) {
    if (type.equals(Json.class)) {
      return type.cast(state);
    }
    try {
      return codec.decodeState(state.toBytes(), type);
    } catch (RuntimeException e) {
      String message =
          "the state of \"%s\" does not match %s: %s; check the fold's rules and initial state"
              .formatted(stream, type.getSimpleName(), e.getMessage());
      throw failure(
          message,
          Json.object()
              .put("stream", stream)
              .put("revision", revision == null ? null : revision.value()),
          e);
    }
  }

  /** Returns whether events of this type have a class, or need none. */
  public boolean accepts(String type) {
    return hierarchy == null || hierarchy.unknown() != null || hierarchy.versions(type) != null;
  }

  /** Returns the event with an instance of its class as data. */
  public Event<E> decode(Event<Payload> event) {
    return event.withData(root.cast(hierarchy == null ? event.data() : data(hierarchy, event)));
  }

  private Object data(EventHierarchy classes, Event<Payload> event) {
    if (event.fault() != null) {
      throw Events.faultOf(event);
    }
    NavigableMap<Long, Class<?>> versions = classes.versions(event.type());
    if (versions == null) {
      CatchAll unknown = classes.unknown();
      if (unknown == null) {
        throw failure(
            event,
            "has no class in "
                + root.getSimpleName()
                + "; read with a sealed interface that has one, or an @UnknownType record",
            null);
      }
      return unknown.create(event.data());
    }
    Class<?> type = version(versions, event);
    try {
      return instance(type, event);
    } catch (CodecException e) {
      CatchAll erased = classes.erased();
      if (event.erased() && erased != null) {
        return erased.create(event.data());
      }
      String advice = event.erased() ? "; it was erased, so add an @ErasedData record" : "";
      throw failure(
          event, "does not match " + type.getSimpleName() + ": " + e.getMessage() + advice, e);
    } catch (RuntimeException e) {
      throw failure(event, "cannot be read: " + e.getMessage(), e);
    }
  }

  private static Class<?> version(NavigableMap<Long, Class<?>> versions, Event<Payload> event) {
    long schema = Math.max(event.schema(), 1);
    Class<?> type = versions.get(schema);
    if (type != null) {
      return type;
    }
    String known =
        versions.entrySet().stream()
            .map(version -> version.getValue().getSimpleName() + " is version " + version.getKey())
            .collect(Collectors.joining(" and "));
    String advice =
        schema > versions.lastKey()
            ? "update this program before an upcaster or a writer produces it:"
            : "add an upcaster, or";
    throw failure(
        event,
        "has schema version %s, but %s; %s add a class with @EventType(schema = %s)"
            .formatted(schema, known, advice, schema),
        null);
  }

  private Object instance(Class<?> type, Event<Payload> event) {
    byte[] data = event.data().bytes();
    if (data.length == 0 || Arrays.equals(data, NULL)) {
      data = NO_FIELDS;
    } else if (!event.contentType().toLowerCase(Locale.ROOT).contains("json")) {
      throw new CodecException("", "expected JSON, found " + event.contentType());
    }
    if (event.erased() && Arrays.equals(data, NO_FIELDS) && hasFields(type)) {
      throw new CodecException("", "all fields are gone"); // nulls must not pass for its values
    }
    return codec.decode(data, type);
  }

  private static boolean hasFields(Class<?> type) {
    return type.isRecord()
        ? type.getRecordComponents().length > 0
        : KotlinClasses.singleton(type).isEmpty();
  }

  private static String describe(Event<?> event) {
    return "the event %s at revision %s of \"%s\""
        .formatted(event.type(), event.revision().value(), event.stream());
  }

  private static Json.Builder place(Event<?> event) {
    return Json.object()
        .put("stream", event.stream())
        .put("positions", List.of(event.position().value()))
        .put("revision", event.revision().value())
        .put("type", event.type());
  }

  private static DecodeException failure(
      Event<?> event, String problem, @Nullable Exception cause) {
    return failure(describe(event) + " " + problem, place(event), cause);
  }

  private static DecodeException failure(
      String message, Json.Builder place, @Nullable Exception cause) {
    String field = cause instanceof CodecException mismatch ? mismatch.field() : null;
    DecodeException failure = new DecodeException(message, place.put("field", field).build());
    failure.initCause(cause);
    return failure;
  }
}

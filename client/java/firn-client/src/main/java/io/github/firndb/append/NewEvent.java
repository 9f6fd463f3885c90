package io.github.firndb.append;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Event;
import io.github.firndb.Expect;
import io.github.firndb.Payload;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.EventType;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.KotlinClasses;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.Passed;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An event to append. Each option returns a copy, in which it replaces its earlier value. */
public final class NewEvent implements Part {
  private final Json fields; // all but the data, as the HTTP API names them
  private final @Nullable Object data;
  private final @Nullable Passed typed;
  private final @Nullable Expect expect;

  private NewEvent(
      Json fields, @Nullable Object data, @Nullable Passed typed, @Nullable Expect expect) {
    this.fields = fields;
    this.data = data;
    this.typed = typed;
    this.expect = expect;
  }

  /**
   * Returns an event whose type and schema version come from the class of its data.
   *
   * @param data a record, a Kotlin data class or object, or a class with {@link EventType}. If it
   *     changes before the append, the append is refused.
   */
  public static NewEvent of(String stream, Object data) {
    Class<?> dataClass = requireNonNull(data, "data").getClass();
    boolean isRecord = KotlinClasses.isRecordOrData(dataClass);
    boolean isDeclared = isRecord || dataClass.isAnnotationPresent(EventType.class);
    boolean isWrapper = data instanceof Event || data instanceof Part;
    if (!isDeclared || isWrapper) {
      throw new IllegalArgumentException(
          "a "
              + dataClass.getTypeName()
              + " is not the data of an event type; pass an instance of your own record or data"
              + " class, or use NewEvent.of(stream, type, Json.of(value))");
    }
    NewEvent event = create(stream, EventClasses.typeOf(dataClass), data);
    int schema = EventClasses.schemaOf(dataClass);
    // Version 1 is left out, as in an untyped append.
    return schema > 1 ? event.schema(schema) : event;
  }

  /** Returns an event without data. */
  public static NewEvent of(String stream, String type) {
    return create(stream, type, null);
  }

  /** Returns an event with JSON data, which is stored in compact form. */
  public static NewEvent of(String stream, String type, Json data) {
    return create(stream, type, requireNonNull(data, "data"));
  }

  /**
   * Returns an event with exactly these bytes, as {@code application/octet-stream}. If they are
   * JSON, set the {@link #contentType} {@code application/json}, so that folds and SQL can read
   * them.
   */
  public static NewEvent of(String stream, String type, byte[] data) {
    return create(stream, type, Payload.of(data)).contentType("application/octet-stream");
  }

  private static NewEvent create(String stream, String type, @Nullable Object data) {
    Json fields =
        Json.object()
            .put("stream", Names.require(stream, "stream name"))
            .put("type", Names.require(type, "type"))
            .build();
    boolean isTyped = data != null && !(data instanceof Json) && !(data instanceof Payload);
    Passed typed = isTyped ? new Passed(requireNonNull(data), "NewEvent.of") : null;
    return new NewEvent(fields, data, typed, null);
  }

  /** Returns the name of the event's stream. */
  public String stream() {
    return fields.get("stream").asString();
  }

  /** Returns the name of the event's type. */
  public String type() {
    return fields.get("type").asString();
  }

  /** Returns the instance, the {@link Json} or the {@link Payload} of bytes, if there is data. */
  public @Nullable Object data() {
    return data;
  }

  /** Reports whether the data is an instance that the codec encodes. */
  public boolean isTyped() {
    return typed != null;
  }

  /** Returns the tags. */
  public List<String> tags() {
    return Events.tagsOf(fields);
  }

  /** Sets the tags, by which queries find the event. */
  public NewEvent tags(String... tags) {
    return tags(List.of(tags));
  }

  /** Sets the tags, by which queries find the event. */
  public NewEvent tags(Collection<String> tags) {
    return with("tags", tags.isEmpty() ? null : Names.requireAll(tags, "tag"));
  }

  /** Returns the expectation, if one is set. */
  public @Nullable Expect expect() {
    return expect;
  }

  /** Sets what must hold for the event's stream before the append. */
  public NewEvent expect(Expect expect) {
    return new NewEvent(
        fields.toBuilder().put("expect", Params.expect(expect)).build(), data, typed, expect);
  }

  /** Makes the append a conflict if the stream already has an event of one of these types. */
  public NewEvent unlessHas(String... types) {
    if (types.length == 0) {
      throw new IllegalArgumentException("unlessHas got no types; pass at least one");
    }
    return with("unless_has", Names.requireAll(List.of(types), "type"));
  }

  /** Like {@link #unlessHas(String...)}, for classes or sealed interfaces. */
  public NewEvent unlessHas(Class<?>... classes) {
    return unlessHas(
        Stream.of(classes)
            .flatMap(c -> EventClasses.typesOf(c).stream())
            .distinct()
            .toArray(String[]::new));
  }

  /** Sets the metadata. An object also gets the active OpenTelemetry span, unless it names one. */
  public NewEvent metadata(Json metadata) {
    return with("metadata_base64", null).with("metadata", requireNonNull(metadata, "metadata"));
  }

  /** Sets the metadata to exactly these bytes. */
  public NewEvent metadata(byte[] metadata) {
    return with("metadata", null)
        .with("metadata_base64", Base64.getEncoder().encodeToString(metadata));
  }

  /** Returns the id, if one is set. */
  public @Nullable UUID id() {
    return fields.find("id").map(Json::asUuid).orElse(null);
  }

  /** Sets the id, which otherwise derives from the command id. */
  public NewEvent id(UUID id) {
    return with("id", requireNonNull(id, "id"));
  }

  /** Sets the version of the type. For a typed event, it must be that of its class. */
  public NewEvent schema(long schema) {
    if (schema < 0 || schema > 0xFFFF_FFFFL) {
      throw new IllegalArgumentException(
          "the schema version is " + schema + "; use 1 to 4294967295");
    }
    if (isTyped()
        && Math.max(schema, 1) != EventClasses.schemaOf(requireNonNull(data).getClass())) {
      throw new IllegalArgumentException(
          "the class of "
              + type()
              + " is not version "
              + schema
              + "; set the version in its @EventType");
    }
    return with("schema", schema);
  }

  /** Sets the media type of the data. */
  public NewEvent contentType(String contentType) {
    return with("content_type", Names.require(contentType, "content type"));
  }

  /** Sets the id that all events of one process share. */
  public NewEvent correlationId(String correlationId) {
    return with("correlation_id", Names.require(correlationId, "correlation id"));
  }

  /** Sets the id of what caused the event. */
  public NewEvent causationId(String causationId) {
    return with("causation_id", Names.require(causationId, "causation id"));
  }

  /** Sets when the event happened. Firn keeps microseconds, and drops finer digits. */
  public NewEvent occurred(Instant occurred) {
    return with("occurred", Params.time(occurred));
  }

  /** Returns the event as the HTTP API takes it. Only a typed event uses the codec. */
  public Json toJson(Codec codec) {
    if (data == null) {
      return fields;
    }
    if (data instanceof Payload payload) {
      return fields.toBuilder()
          .put("data_base64", Base64.getEncoder().encodeToString(payload.bytes()))
          .build();
    }
    Object value =
        typed == null ? data : Json.parse(typed.<byte[]>encode(v -> EventClasses.encode(v, codec)));
    return fields.toBuilder().put("data", value).build();
  }

  private NewEvent with(String name, @Nullable Object value) {
    return new NewEvent(fields.toBuilder().put(name, value).build(), data, typed, expect);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NewEvent event
        && fields.equals(event.fields)
        && Objects.equals(data, event.data);
  }

  @Override
  public int hashCode() {
    return Objects.hash(fields, data);
  }

  @Override
  public String toString() {
    return "NewEvent[" + fields + ", data=" + data + "]";
  }
}

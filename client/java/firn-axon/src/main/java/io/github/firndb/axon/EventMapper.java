package io.github.firndb.axon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.Correlation;
import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.append.NewEvent;
import io.github.firndb.json.Json;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.core.SimpleEntry;
import org.axonframework.messaging.core.correlation.MessageOriginProvider;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.jspecify.annotations.Nullable;

/** Translates between Axon's messages and Firn's events. */
final class EventMapper {
  /** The metadata field for what a Firn event has no place for. */
  private static final String RESERVED = "_axon";

  private static final String JSON = "application/json";
  private static final String BINARY = "application/octet-stream";
  private static final Pattern SCHEMA_VERSION = Pattern.compile("[1-9][0-9]{0,8}");
  private static final Pattern CANONICAL_UUID =
      Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[1-8][0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

  /** A correlation or causation id has no control characters, and no blank at either end. */
  private static final Pattern VALID_ID =
      Pattern.compile("(?![\\p{Z}\\p{Cf}])[^\\p{Cc}\\p{Cs}]+(?<![\\p{Z}\\p{Cf}])");

  private static final int ID_BYTES_MAX = 255;

  private final EventConverter converter;
  private final AxonVersions axon = new AxonVersions();

  EventMapper(EventConverter converter) {
    this.converter = requireNonNull(converter, "converter");
  }

  NewEvent toEvent(String stream, TaggedEventMessage<?> tagged) {
    EventMessage message = tagged.event();
    String id = message.identifier();
    String version = message.type().version();
    boolean isUuid = CANONICAL_UUID.matcher(id).matches();
    if (message.metadata().containsKey(RESERVED)) {
      throw new IllegalArgumentException(
          "the event " + id + " has the reserved metadata key " + RESERVED + "; use another key");
    }
    List<String> tags = Tags.encode(tagged.tags());
    List<String> keys = tags.stream().map(Tags::keyOf).sorted().toList();
    // Sorted, so that Firn recognises a message that is published again.
    Map<String, Object> metadata = new TreeMap<>(message.metadata());
    metadata.put(
        RESERVED,
        Json.object()
            .put("version", version)
            .put("id", isUuid ? null : id)
            .put("keys", keys)
            .build());
    return withPayload(stream, message)
        .id(isUuid ? UUID.fromString(id) : CommandId.of("axon:" + id).uuid())
        .tags(tags)
        .schema(schemaOf(message.type()))
        .metadata(Json.of(metadata))
        .occurred(message.timestamp().truncatedTo(ChronoUnit.MICROS));
  }

  /** Copies the ids in the metadata, unless an open {@link Correlation} has its own. */
  static NewEvent withOrigin(NewEvent event, EventMessage message) {
    Optional<Correlation> scope = Correlation.current();
    String correlation = message.metadata().get(MessageOriginProvider.DEFAULT_CORRELATION_KEY);
    String causation = message.metadata().get(MessageOriginProvider.DEFAULT_CAUSATION_KEY);
    NewEvent result = event;
    if (scope.isEmpty() && correlation != null && isValidId(correlation)) {
      result = result.correlationId(correlation);
    }
    if (scope.map(Correlation::causationId).isEmpty()
        && causation != null
        && isValidId(causation)) {
      result = result.causationId(causation);
    }
    return result;
  }

  /** Returns the entry for an event that was read with these criteria. */
  MessageStream.Entry<EventMessage> toEntry(
      Event<Payload> event, UUID history, @Nullable String began, EventCriteria criteria) {
    checkUpcast(event, criteria);
    var token = new FirnTrackingToken(event.position().value(), history, began);
    return new SimpleEntry<>(toMessage(event), Context.with(TrackingToken.RESOURCE_KEY, token));
  }

  MessageStream.Entry<EventMessage> toEntry(ConsistencyMarker marker) {
    return new SimpleEntry<>(
        axon.terminalMessage(), Context.with(ConsistencyMarker.RESOURCE_KEY, marker));
  }

  /**
   * Returns the key of each tag that the engine has stored with the event, and that is gone. The
   * result is absent if an erasure has overwritten the stored keys.
   */
  static Optional<List<String>> droppedTagKeys(Event<Payload> event) {
    Map<String, Json> metadata = metadataOf(event);
    if (!metadata.containsKey(RESERVED)) {
      return Optional.of(List.of());
    }
    Json stored = reserved(metadata, "keys").orElse(Json.NULL);
    if (!stored.isArray() || !stored.asList().stream().allMatch(Json::isString)) {
      return Optional.empty();
    }
    List<String> keys = new ArrayList<>();
    stored.asList().forEach(key -> keys.add(key.asString()));
    event.tags().forEach(tag -> keys.remove(Tags.keyOf(tag)));
    return Optional.of(keys);
  }

  static String describe(Event<?> event) {
    return "revision " + event.revision().value() + " of " + event.stream();
  }

  private static int schemaOf(MessageType type) {
    String version = type.version();
    if (!isKnownToFirn(version)) {
      throw new IllegalArgumentException(
          type.name()
              + " has the version "
              + version
              + ", which Firn cannot store as a schema version; use a whole number, such as 2");
    }
    return SCHEMA_VERSION.matcher(version).matches() ? Integer.parseInt(version) : 1;
  }

  private static boolean isValidId(String id) {
    return id.getBytes(UTF_8).length <= ID_BYTES_MAX && VALID_ID.matcher(id).matches();
  }

  private static boolean isKnownToFirn(String version) {
    return version.equals(MessageType.DEFAULT_VERSION) || SCHEMA_VERSION.matcher(version).matches();
  }

  private NewEvent withPayload(String stream, EventMessage message) {
    String type = message.type().name();
    byte[] data =
        message.payload() == null ? null : converter.convertPayload(message, byte[].class);
    if (data == null) {
      return NewEvent.of(stream, type);
    }
    return NewEvent.of(stream, type, data).contentType(parse(data).isPresent() ? JSON : BINARY);
  }

  private EventMessage toMessage(Event<Payload> event) {
    Map<String, Json> stored = metadataOf(event);
    Map<String, @Nullable String> metadata = new HashMap<>();
    stored.forEach((key, value) -> metadata.put(key, value.isNull() ? null : text(value)));
    metadata.remove(RESERVED);
    if (event.erased()) {
      metadata.put(FirnEventStorageEngine.ERASED, "true");
    }
    String version = versionOf(event, stored);
    boolean noPayload = event.data().isEmpty() && event.contentType().equals(JSON);
    var message =
        new GenericEventMessage(
            reserved(stored, "id").map(EventMapper::text).orElseGet(event.id()::toString),
            new MessageType(event.type(), version),
            noPayload ? null : event.data().bytes(),
            metadata,
            Objects.requireNonNullElse(event.occurred(), event.time()));
    return axon.attach(message, converter);
  }

  private static void checkUpcast(Event<Payload> event, EventCriteria criteria) {
    if (event.fault() != null) {
      throw new EventStoreException(
          describe(event) + " could not be upcast: " + event.fault() + "; correct the upcaster");
    }
    // Firn also matches an event by its old type, but Axon would skip it for lack of a handler.
    if (event.storedType() != null && !Queries.acceptsType(criteria, event.type())) {
      throw new EventStoreException(
          "an upcaster renames "
              + describe(event)
              + " to "
              + event.type()
              + ", which the criteria do not name; handle the new type");
    }
  }

  /**
   * An upcaster raises the schema version, but leaves the metadata as it is. Release 0.6 stored a
   * version such as 0.0.2 as schema version 1.
   */
  private static String versionOf(Event<Payload> event, Map<String, Json> metadata) {
    String published =
        reserved(metadata, "version").map(EventMapper::text).orElse(MessageType.DEFAULT_VERSION);
    boolean mayBeUpcast = event.schema() > 1 || event.storedType() != null;
    if (mayBeUpcast && !isKnownToFirn(published)) {
      throw new EventStoreException(
          describe(event)
              + " has the version "
              + published
              + ", but an upcaster has treated it as version 1;"
              + " remove that step, and convert this type in the application");
    }
    return event.schema() > 1 ? String.valueOf(event.schema()) : published;
  }

  /** Other writers' events can have any metadata. */
  private static Map<String, Json> metadataOf(Event<Payload> event) {
    return parse(event.metadata().bytes()).filter(Json::isObject).map(Json::asMap).orElse(Map.of());
  }

  private static Optional<Json> reserved(Map<String, Json> metadata, String field) {
    return Optional.ofNullable(metadata.get(RESERVED))
        .filter(Json::isObject)
        .flatMap(fields -> fields.find(field));
  }

  private static String text(Json value) {
    return value.isString() ? value.asString() : value.toString();
  }

  private static Optional<Json> parse(byte[] bytes) {
    try {
      return Optional.of(Json.parse(bytes));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

package io.github.firndb;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stored event.
 *
 * @param <E> the class of its data, which is {@link Payload} unless it was read with classes
 * @param time when the leader recorded it
 * @param schema the version of its type; 0 if none was given, which counts as 1
 * @param occurred when it happened, if the writer said so
 * @param actor the user who appended it, in a store with users
 * @param fault why it could not be upcast; it is then as stored
 * @param erased whether an erasure has replaced personal fields
 * @param storedType the type as it was appended, if an upcaster has renamed it
 */
public record Event<E>(
    String stream,
    String type,
    E data,
    Revision revision,
    Position position,
    UUID id,
    Instant time,
    List<String> tags,
    Payload metadata,
    long schema,
    String contentType,
    @Nullable String correlationId,
    @Nullable String causationId,
    @Nullable Instant occurred,
    @Nullable String actor,
    @Nullable String fault,
    boolean erased,
    @Nullable String storedType) {
  /** Copies the tags. */
  public Event {
    tags = List.copyOf(tags);
  }

  /** Returns this event with other data. */
  public <F> Event<F> withData(F data) {
    return new Event<>(
        stream,
        type,
        data,
        revision,
        position,
        id,
        time,
        tags,
        metadata,
        schema,
        contentType,
        correlationId,
        causationId,
        occurred,
        actor,
        fault,
        erased,
        storedType);
  }

  /** Returns the occurrence, if a recurring schedule has appended it. */
  public Optional<Occurrence> occurrence() {
    return Occurrence.in(metadata);
  }
}

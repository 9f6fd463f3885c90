package io.github.firndb.axon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.axonframework.messaging.eventstreaming.Tag;
import org.jspecify.annotations.Nullable;

/** Builds Axon's messages, and calls the engine as Axon does. */
final class Fixtures {
  static final EventConverter CONVERTER = new DelegatingEventConverter(new JacksonConverter());

  private static final AtomicInteger prefixes = new AtomicInteger();

  private Fixtures() {}

  static String newPrefix() {
    return "app" + prefixes.incrementAndGet() + "-";
  }

  static Tag account(int number) {
    return new Tag("account", String.valueOf(number));
  }

  static TaggedEventMessage<?> newEvent(@Nullable Object payload, Tag... tags) {
    return new GenericTaggedEventMessage<>(
        new GenericEventMessage(new MessageType("Noted"), payload), Set.of(tags));
  }

  static void append(FirnEventStorageEngine engine, TaggedEventMessage<?>... events) {
    append(engine, AppendCondition.none(), events);
  }

  static void append(
      FirnEventStorageEngine engine, AppendCondition condition, TaggedEventMessage<?>... events) {
    engine.appendEvents(condition, null, events).join().commit(null).join();
  }

  /** The result of sourcing: the events, and the condition that no match has followed them. */
  record Sourced(List<EventMessage> events, AppendCondition unchanged) {}

  static Sourced source(FirnEventStorageEngine engine, Tag tag) {
    return source(engine, EventCriteria.havingTags(tag));
  }

  static Sourced source(FirnEventStorageEngine engine, EventCriteria criteria) {
    List<MessageStream.Entry<EventMessage>> entries = new ArrayList<>();
    engine
        .source(SourcingCondition.conditionFor(criteria))
        .reduce(true, (_, entry) -> entries.add(entry))
        .join();
    ConsistencyMarker marker = entries.removeLast().getResource(ConsistencyMarker.RESOURCE_KEY);
    return new Sourced(
        entries.stream().map(MessageStream.Entry::message).toList(),
        AppendCondition.withCriteria(criteria).withMarker(marker));
  }

  static List<EventMessage> take(
      FirnEventStorageEngine engine, @Nullable TrackingToken token, int count) {
    return take(engine.stream(StreamingCondition.startingFrom(token)), count);
  }

  /** Returns the next events and closes the stream, or throws with its error as the cause. */
  static List<EventMessage> take(MessageStream<EventMessage> stream, int count) {
    List<EventMessage> events = new ArrayList<>();
    var done = new CompletableFuture<List<EventMessage>>();
    stream.setCallback(
        () -> {
          while (events.size() < count && stream.hasNextAvailable()) {
            events.add(stream.next().orElseThrow().message());
          }
          if (events.size() == count) {
            done.complete(events);
          }
          stream.error().ifPresent(done::completeExceptionally);
        });
    try {
      return done.orTimeout(2, TimeUnit.MINUTES).join();
    } finally {
      stream.close();
    }
  }

  /** Returns what Firn's logger receives during the action, as "LEVEL message". */
  static List<String> logOf(Runnable action) {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.github.firndb");
    logger.setFilter(record -> !lines.add(record.getLevel() + " " + record.getMessage()));
    try {
      action.run();
    } finally {
      logger.setFilter(null);
    }
    return lines;
  }

  static List<String> texts(List<EventMessage> events) {
    return events.stream()
        .map(event -> new String((byte[]) requireNonNull(event.payload()), UTF_8))
        .toList();
  }
}

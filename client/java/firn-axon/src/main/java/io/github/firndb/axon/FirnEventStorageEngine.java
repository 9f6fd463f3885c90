package io.github.firndb.axon;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.read.Checkpoint;
import io.github.firndb.read.Head;
import io.github.firndb.read.Read;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.axonframework.common.infra.ComponentDescriptor;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.GlobalIndexPosition;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.MergedTrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.ReplayToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.jspecify.annotations.Nullable;

/**
 * Stores the events of an Axon Framework 5 application in Firn, with tags and append conditions.
 *
 * <pre>{@code
 * configurer.registerEventStorageEngine(
 *     c -> new FirnEventStorageEngine(firn, c.getComponent(EventConverter.class), "bank-"));
 * }</pre>
 *
 * <p>The engine sees only the streams under its prefix. Declare their category permanent: an event
 * can belong to several entities, so once any event is removed, the engine refuses to source any
 * entity until you accept the loss.
 *
 * <p>It is thread-safe. Sourcing and appending block the calling thread, so that a command stays on
 * the thread of its SQL transaction. A conflict is an {@link
 * AppendEventsTransactionRejectedException}. After an {@link
 * io.github.firndb.error.UnknownOutcomeException}, the events may or may not be stored.
 */
public final class FirnEventStorageEngine implements EventStorageEngine {
  /** The stream prefix of an engine that is given none. */
  public static final String DEFAULT_PREFIX = "axon-";

  /** The metadata key that is {@code "true"} if an erasure has replaced values of the event. */
  public static final String ERASED = "firn.erased";

  private final Firn firn;
  private final EventMapper mapper;
  private final StreamLayout layout;
  private final RemovalLog.Accepted accepted;
  private final RemovalLog removalLog;
  private final Context.ResourceKey<LateReads> lateReadsKey =
      Context.ResourceKey.withLabel("firnLateReads");
  private final Set<LateReads> committing = ConcurrentHashMap.newKeySet();
  private final AtomicLong lastAppended = new AtomicLong();

  /** Creates an engine for the streams that start with {@value #DEFAULT_PREFIX}. */
  public FirnEventStorageEngine(Firn firn, EventConverter converter) {
    this(firn, converter, DEFAULT_PREFIX);
  }

  /**
   * Creates an engine for the streams that start with {@code prefix}.
   *
   * @param firn the client, which you close after Axon has stopped
   * @param converter turns payloads into bytes
   * @param prefix a category and a dash, such as {@code bank-}
   * @throws IllegalStateException if the engine does not work with this version of Axon
   */
  public FirnEventStorageEngine(Firn firn, EventConverter converter, String prefix) {
    this(
        firn,
        new EventMapper(converter),
        new StreamLayout(prefix, null),
        RemovalLog.Accepted.NOTHING);
  }

  private FirnEventStorageEngine(
      Firn firn, EventMapper mapper, StreamLayout layout, RemovalLog.Accepted accepted) {
    this.firn = requireNonNull(firn, "firn");
    this.mapper = mapper;
    this.layout = layout;
    this.accepted = accepted;
    this.removalLog = new RemovalLog(firn, layout, accepted);
  }

  /**
   * Returns an engine that names each event's stream after the first of these tag keys that the
   * event has. Other events share the stream {@code events} under the prefix.
   *
   * <p>By default, the first tag in alphabetical order names the stream. Stream names cannot be
   * erased, so use this method if any tag holds personal data.
   */
  public FirnEventStorageEngine withStreamTags(String... keys) {
    return new FirnEventStorageEngine(
        firn, mapper, new StreamLayout(layout.prefix(), List.of(keys)), accepted);
  }

  /**
   * Returns an engine that sources entities despite the deletions, truncations, erasures and
   * retention policies up to and including this time. That covers what such a policy expires later.
   *
   * <p>Entities then lack the events that were removed from other entities' streams. An entity
   * whose own stream has lost events is still refused. Processors skip what was hidden by then.
   */
  public FirnEventStorageEngine withRemovalsAcceptedUntil(Instant time) {
    requireNonNull(time, "time");
    return new FirnEventStorageEngine(
        firn, mapper, layout, new RemovalLog.Accepted(time, accepted.erasableKeys()));
  }

  /**
   * Returns an engine that lets erasures drop tags with these keys, for example to free an email
   * address. By default, such an erasure stops the sourcing of all entities that use the key.
   */
  public FirnEventStorageEngine withErasableTags(String... keys) {
    return new FirnEventStorageEngine(
        firn, mapper, layout, new RemovalLog.Accepted(accepted.until(), Set.copyOf(List.of(keys))));
  }

  @Override
  public CompletableFuture<AppendTransaction<?>> appendEvents(
      AppendCondition condition,
      @Nullable ProcessingContext context,
      List<TaggedEventMessage<?>> events) {
    // Only in a unit of work does Axon add to the list later.
    List<TaggedEventMessage<?>> queue = context == null ? List.copyOf(events) : events;
    var append = new PendingAppend(firn, layout, mapper, lastAppended, condition, queue);
    if (context != null) {
      LateReads reads = append.sendBeforeCommit(context);
      context.putResource(lateReadsKey, reads);
      committing.add(reads);
      context.doFinally(_ -> committing.remove(reads));
    }
    return CompletableFuture.completedFuture(append);
  }

  @Override
  public MessageStream<EventMessage> source(
      SourcingCondition condition, @Nullable ProcessingContext context) {
    try {
      EventCriteria criteria = condition.criteria();
      Read<Payload> read = firn.read(layout.select(Queries.of(criteria))).pinned();
      // Axon's index of the next event, from 0, equals Firn's position of the last one, from 1.
      long after = GlobalIndexPosition.toIndex(condition.start());
      if (after > 0) {
        read = read.from(new Position(after + 1));
      }
      var removals = new RemovalCheck(firn, layout, removalLog, criteria);
      List<LateReads> readers = readersOf(context, criteria);
      var stream =
          new SourcingStream(
              Blocking.call(read::open),
              criteria,
              mapper,
              removals,
              marker -> readers.forEach(reader -> reader.add(criteria, marker)));
      stream.peek(); // An entity without events is checked here, so polling it never blocks.
      return stream;
    } catch (RuntimeException e) {
      return MessageStream.failed(e);
    }
  }

  /** Returns the matching events, followed by the consistency marker. */
  public MessageStream<EventMessage> source(SourcingCondition condition) {
    return source(condition, null);
  }

  @Override
  public MessageStream<EventMessage> stream(
      StreamingCondition condition, @Nullable ProcessingContext context) {
    return stream(condition);
  }

  /** Returns the matching events after the condition's token, and then new ones, until closed. */
  public MessageStream<EventMessage> stream(StreamingCondition condition) {
    try {
      EventCriteria criteria = condition.criteria();
      Head head = Blocking.call(firn::head);
      FirnTrackingToken token = startOf(condition.position(), head);
      String began = Blocking.call(() -> Optional.ofNullable(beganOf(token, head))).orElse(null);
      var start = new Checkpoint(new Position(token.after()), head.history(), began);
      return LiveStream.start(
          firn.follow(layout.select(Queries.of(criteria))).checkpoint(start).open(),
          event -> mapper.toEntry(event, head.history(), began, criteria),
          () -> layout.checkReadable(firn));
    } catch (RuntimeException e) {
      return MessageStream.failed(e);
    }
  }

  @Override
  public CompletableFuture<TrackingToken> firstToken(@Nullable ProcessingContext context) {
    return firstToken();
  }

  /** Returns the token before all events. */
  public CompletableFuture<TrackingToken> firstToken() {
    return CompletableFuture.completedFuture(FirnTrackingToken.START);
  }

  @Override
  public CompletableFuture<TrackingToken> latestToken(@Nullable ProcessingContext context) {
    return latestToken();
  }

  /** Returns the token of the store's last position, whichever stream that is in. */
  public CompletableFuture<TrackingToken> latestToken() {
    return Blocking.<Head>future(firn::head)
        .thenApply(head -> new FirnTrackingToken(head.position().value(), head.history()));
  }

  @Override
  public CompletableFuture<TrackingToken> tokenAt(Instant at, @Nullable ProcessingContext context) {
    return tokenAt(at);
  }

  /**
   * Returns the token before the first event whose timestamp is {@code at} or later, or else the
   * latest token. A node scans all earlier events under the prefix to find it.
   */
  public CompletableFuture<TrackingToken> tokenAt(Instant at) {
    return Blocking.future(
        () -> {
          FirnTrackingToken token =
              TimestampSearch.find(
                  firn, layout.category(), at, TimestampSearch.POSITIONS_PER_QUERY);
          layout.checkReadable(firn);
          String began = Beginning.at(firn, firn.head().position(), Instant.now());
          return new FirnTrackingToken(token.after(), token.history(), began);
        });
  }

  @Override
  public void describeTo(ComponentDescriptor descriptor) {
    descriptor.describeProperty("prefix", layout.prefix());
  }

  /** Returns the units of work with a prepared append for which a read starts. */
  private List<LateReads> readersOf(@Nullable ProcessingContext context, EventCriteria criteria) {
    if (context == null) {
      return committing.stream().filter(unit -> unit.hasAskedFor(criteria)).toList();
    }
    LateReads reads = context.getResource(lateReadsKey);
    return reads == null ? List.of() : List.of(reads);
  }

  /** Returns the later of the processor's beginning and the end of the accepted removals. */
  private @Nullable String beganOf(FirnTrackingToken token, Head head) {
    Instant now = Instant.now();
    Instant until = accepted.until();
    if (token.after() == 0 || (until != null && until.isAfter(now))) {
      return Beginning.at(firn, head.position(), now);
    }
    Position end = removalLog.start();
    return until != null && end.value() > Beginning.positionOf(token.began())
        ? Beginning.at(firn, end, until)
        : token.began();
  }

  private static FirnTrackingToken startOf(@Nullable TrackingToken token, Head head) {
    if (TrackingToken.LATEST.equals(token)) {
      return new FirnTrackingToken(head.position().value(), head.history());
    }
    checkHistory(token, head.history());
    return FirnTrackingToken.of(token);
  }

  private static void checkHistory(@Nullable TrackingToken token, UUID history) {
    if (token instanceof ReplayToken replay) {
      checkHistory(replay.getTokenAtReset(), history);
      checkHistory(replay.getCurrentToken(), history);
    } else if (token instanceof MergedTrackingToken merged) {
      checkHistory(merged.lowerSegmentToken(), history);
      checkHistory(merged.upperSegmentToken(), history);
    } else {
      FirnTrackingToken.of(token).checkHistory(history);
    }
  }
}

package io.github.firndb.axon;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.stream.StreamInfo;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.eventstreaming.EventCriteria;

/**
 * Refuses to source an entity that has lost events, which a query by tag would simply not return.
 *
 * <p>It checks the streams that the criteria name. An event that went to the stream of another of
 * its tags leaves no trace in those, so it also asks the {@link RemovalLog}.
 */
final class RemovalCheck {
  private final Firn firn;
  private final RemovalLog log;
  private final EventCriteria criteria;

  /** Streams lose events from the start, so one whose first event was read is complete. */
  private final Set<String> unproven = new HashSet<>();

  RemovalCheck(Firn firn, StreamLayout layout, RemovalLog log, EventCriteria criteria) {
    this.firn = firn;
    this.log = log;
    this.criteria = criteria;
    criteria.flatten().forEach(criterion -> unproven.add(layout.streamOf(criterion.tags())));
  }

  void accept(Event<Payload> event) {
    if (event.erased() && hasNoData(event)) {
      throw new EventStoreException(
          "all data of "
              + EventMapper.describe(event)
              + " was erased, so the entity's state would be wrong;"
              + " leave the type "
              + event.type()
              + " out of its criteria");
    }
    if (event.revision().value() == 0) {
      unproven.remove(event.stream());
    }
  }

  /** Must run after the read, so that it sees every removal that has affected the read. */
  void finish(UUID history) {
    for (String stream : unproven) {
      if (hasLostEvents(stream)) {
        throw new EventStoreException(
            "events of "
                + stream
                + " were deleted, truncated, erased or have expired, so the entity's state would"
                + " be wrong; use a new entity id, or restore the store");
      }
    }
    log.check(criteria, history);
  }

  private boolean hasLostEvents(String stream) {
    try {
      StreamInfo info = firn.streams().info(stream);
      return info.events() <= info.revision().value();
    } catch (NotFoundException e) {
      return false;
    }
  }

  private static boolean hasNoData(Event<Payload> event) {
    return event.data().isEmpty() || new String(event.data().bytes(), UTF_8).equals("{}");
  }
}

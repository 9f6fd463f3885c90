package io.github.firndb.axon;

import java.util.AbstractList;
import java.util.List;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;

/**
 * Replaces Axon's queue of events once it is sent, because Axon would drop further ones silently.
 */
final class ClosedQueue extends AbstractList<TaggedEventMessage<?>> {
  private final List<TaggedEventMessage<?>> events;

  private ClosedQueue(List<TaggedEventMessage<?>> events) {
    this.events = events;
  }

  /** Axon's key for the queue is private, so this finds the resource by its identity. */
  @SuppressWarnings({"unchecked", "ReferenceEquality"})
  static void replace(List<TaggedEventMessage<?>> queue, ProcessingContext context) {
    context
        .resources()
        .forEach(
            (key, resource) -> {
              if (resource == queue) {
                context.putResource((Context.ResourceKey<Object>) key, new ClosedQueue(queue));
              }
            });
  }

  static IllegalStateException tooLate(TaggedEventMessage<?> event) {
    return new IllegalStateException(
        "the event "
            + event.event().type()
            + " is not stored, because its unit of work has already sent its append;"
            + " publish it before the commit phase, or in a new unit of work");
  }

  @Override
  public void add(int index, TaggedEventMessage<?> event) {
    throw tooLate(event);
  }

  @Override
  public TaggedEventMessage<?> get(int index) {
    return events.get(index);
  }

  @Override
  public int size() {
    return events.size();
  }
}

package io.github.firndb.axon;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.jspecify.annotations.Nullable;

/**
 * The reads that the condition of an append lacks, because they came after its preparation.
 *
 * <p>Axon 5.0.2 to 5.2.3 do not tell the engine which unit of work reads. But before each read,
 * Axon adds its criteria to a condition in the context, even once that condition is no longer used.
 * A read counts if that condition has changed since the preparation, and has the read's criteria.
 */
final class LateReads {
  private final ProcessingContext context;
  private final Map<Context.ResourceKey<?>, @Nullable Object> prepared = new HashMap<>();
  private final List<AppendCondition> reads = new CopyOnWriteArrayList<>();

  LateReads(ProcessingContext context) {
    this.context = context;
    context
        .resources()
        .forEach(
            (key, resource) -> {
              if (resource.equals(AppendCondition.none())) {
                // Its criteria match every event, and would hide those that are added.
                context.removeResource(key);
                prepared.put(key, null);
              } else if (resource instanceof AppendCondition) {
                prepared.put(key, resource);
              }
            });
  }

  void add(EventCriteria criteria, ConsistencyMarker marker) {
    reads.add(AppendCondition.withCriteria(criteria).withMarker(marker));
  }

  /** Tells whether a read that starts without a context may be this unit of work's. */
  @SuppressWarnings("ReferenceEquality")
  boolean hasAskedFor(EventCriteria criteria) {
    return prepared.entrySet().stream()
        .anyMatch(
            before ->
                context.getResource(before.getKey()) instanceof AppendCondition current
                    && current != before.getValue()
                    && Queries.includes(current.criteria(), criteria));
  }

  List<AppendCondition> conditions() {
    return reads;
  }
}

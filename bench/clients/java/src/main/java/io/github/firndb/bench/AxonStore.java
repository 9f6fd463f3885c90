package io.github.firndb.bench;

import io.github.firndb.Firn;
import io.github.firndb.axon.FirnEventStorageEngine;
import java.util.Set;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.axonframework.messaging.eventstreaming.Tag;

/**
 * Appends through the storage engine for Axon, with a tag for the stream and without a condition.
 * The other workloads do not use Axon.
 */
final class AxonStore extends FirnStore {
  private final FirnEventStorageEngine engine;

  AxonStore(Firn firn) {
    super(firn);
    engine = new FirnEventStorageEngine(firn, new DelegatingEventConverter(new JacksonConverter()));
  }

  @Override
  public void append(String stream, int revision, boolean concurrent) {
    var message = new GenericEventMessage(new MessageType("Placed"), Placed.in(stream));
    var tagged = new GenericTaggedEventMessage<>(message, Set.of(new Tag("order", stream)));
    engine.appendEvents(AppendCondition.none(), null, tagged).join().commit(null).join();
  }
}

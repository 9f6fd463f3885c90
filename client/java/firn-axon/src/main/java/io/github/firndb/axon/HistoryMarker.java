package io.github.firndb.axon;

import io.github.firndb.Position;
import io.github.firndb.error.OtherHistoryException;
import java.util.Objects;
import java.util.UUID;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.GlobalIndexConsistencyMarker;
import org.jspecify.annotations.Nullable;

/** The position of a read with its history id, so that an append notices a restore since then. */
final class HistoryMarker extends GlobalIndexConsistencyMarker {
  private final UUID history;

  HistoryMarker(Position after, UUID history) {
    super(after.value());
    this.history = history;
  }

  UUID history() {
    return history;
  }

  @Override
  protected ConsistencyMarker doLowerBound(GlobalIndexConsistencyMarker other) {
    if (other instanceof HistoryMarker marker && !history.equals(marker.history)) {
      throw new OtherHistoryException(
          "the store was restored between two reads, which saw the histories "
              + history
              + " and "
              + marker.history
              + "; send the command again");
    }
    return super.doLowerBound(other);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HistoryMarker marker
        && super.equals(marker)
        && history.equals(marker.history);
  }

  @Override
  public int hashCode() {
    return Objects.hash(super.hashCode(), history);
  }
}

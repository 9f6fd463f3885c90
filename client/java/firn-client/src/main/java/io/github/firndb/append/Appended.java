package io.github.firndb.append;

import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.schedule.ScheduleState;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The result of an append or a decision.
 *
 * @param position that of the last event, or else where the conditions held
 * @param time when the events were recorded, if there are any
 * @param repeated whether an earlier call stored the events
 * @param streams what was written, by stream
 * @param schedules the state of each schedule that the append named, by key
 * @param partial whether a decision loaded a stream that lacks its beginning
 * @param hidden whether it is repeated, and some of its events can no longer be read
 * @param doomed why a schedule that was set cannot fire, by key
 */
public record Appended(
    Position position,
    @Nullable Instant time,
    boolean repeated,
    Map<String, Written> streams,
    Map<String, ScheduleState> schedules,
    boolean partial,
    boolean hidden,
    Map<String, String> doomed) {
  /** Copies the maps, in their order. */
  public Appended {
    streams = Collections.unmodifiableMap(new LinkedHashMap<>(streams));
    schedules = Collections.unmodifiableMap(new LinkedHashMap<>(schedules));
    doomed = Collections.unmodifiableMap(new LinkedHashMap<>(doomed));
  }

  /** Returns the last revision that the append wrote to a stream, which the next one can expect. */
  public Revision revision(String stream) {
    Written written = streams.get(stream);
    if (written == null) {
      throw new IllegalArgumentException(
          "the result has no events of \"" + stream + "\"; pass one of " + streams.keySet());
    }
    return written.revision();
  }

  /** Returns a copy with another value for {@link #partial}. */
  public Appended withPartial(boolean partial) {
    return new Appended(position, time, repeated, streams, schedules, partial, hidden, doomed);
  }

  /** What an append wrote to one stream: its last revision, and the ids of the events. */
  public record Written(Revision revision, List<UUID> ids) {
    /** Copies the ids. */
    public Written {
      ids = List.copyOf(ids);
    }
  }
}

package io.github.firndb.read;

import io.github.firndb.Event;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An item of a subscription.
 *
 * @param <E> the class of the events' data
 */
public sealed interface Update<E> {
  /** The next event. */
  record Received<E>(Event<E> event) implements Update<E> {}

  /**
   * Everything up to the checkpoint was delivered. It never falls in the middle of an append.
   *
   * @param caughtUp whether there is nothing after it yet
   */
  record Progress<E>(Checkpoint checkpoint, boolean caughtUp) implements Update<E> {}

  /** A stream was changed as a whole. */
  record StreamChanged<E>(String stream, Change change, Position position, Instant time)
      implements Update<E> {}

  /**
   * Events in a range of revisions were erased, so your copies of them must go too.
   *
   * @param subject whose data was erased, or null if the whole stream was
   */
  record Erased<E>(
      String stream,
      UUID erasure,
      @Nullable String subject,
      Revision firstRevision,
      Revision lastRevision,
      Position position,
      Instant time)
      implements Update<E> {}

  /** What happened to a stream. */
  enum Change {
    /** It was deleted, and can be written again. */
    DELETE,
    /** It was deleted for good. */
    TOMBSTONE,
    /** Its first events were hidden. */
    TRUNCATE,
    /** Its retention policy was set. */
    LIMITS,
    /** Its metadata was set. */
    METADATA
  }
}

package io.github.firndb.axon;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.github.firndb.error.OtherHistoryException;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.WrappedToken;
import org.jspecify.annotations.Nullable;

/**
 * How far an event processor has read. Token stores save it as JSON, under this class name.
 *
 * <p>A restore gives the store a new history id, and then reuses positions for other events. So
 * streaming from an older token, or comparing it with a new one, fails with {@link
 * OtherHistoryException} instead of skipping these events.
 *
 * @param after the position of the last event that was read, or 0 at the start
 * @param history the store's history id, or null at the start, which all histories share
 * @param began as in a checkpoint, while a new or reset processor catches up; equality ignores it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FirnTrackingToken(long after, @Nullable UUID history, @Nullable String began)
    implements TrackingToken {
  static final FirnTrackingToken START = new FirnTrackingToken(0, null);

  /** Checks that every position but 0 has a history id. */
  public FirnTrackingToken {
    if (after == 0 || after >= Beginning.positionOf(began)) {
      began = null;
    }
    if (after == 0) {
      history = null;
    } else if (after < 0 || history == null) {
      throw new IllegalArgumentException(
          "the token has the position "
              + after
              + " and the history "
              + history
              + "; pass a positive position with a history id, or 0");
    }
  }

  /** Creates a token after which a processor must get every event. */
  public FirnTrackingToken(long after, @Nullable UUID history) {
    this(after, history, null);
  }

  /** Returns the token after which a stream must start to serve {@code token}. */
  static FirnTrackingToken of(@Nullable TrackingToken token) {
    if (token == null || FIRST.equals(token)) {
      return START;
    }
    if (token instanceof FirnTrackingToken own) {
      return own;
    }
    if (token instanceof WrappedToken wrapped) {
      return of(wrapped.lowerBound());
    }
    // Another store's start fails too: a processor asks it whether it covers our tokens.
    throw new IllegalArgumentException(
        "the token "
            + token
            + " is not from Firn, and cannot be compared with Firn's tokens; take the processor's"
            + " initial token from firstToken, latestToken or tokenAt of its source,"
            + " delete its stored tokens, and rebuild its read model");
  }

  @Override
  public OptionalLong position() {
    return OptionalLong.of(after);
  }

  @Override
  public TrackingToken lowerBound(TrackingToken other) {
    return covers(WrappedToken.unwrapLowerBound(other)) ? of(other) : this;
  }

  @Override
  public TrackingToken upperBound(TrackingToken other) {
    return covers(other) ? this : WrappedToken.unwrapUpperBound(other);
  }

  @Override
  public boolean covers(@Nullable TrackingToken other) {
    if (LATEST.equals(other)) {
      return false;
    }
    FirnTrackingToken that = of(WrappedToken.unwrapUpperBound(other));
    if (history != null) {
      that.checkHistory(history);
    }
    return after >= that.after;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FirnTrackingToken that
        && after == that.after
        && Objects.equals(history, that.history);
  }

  @Override
  public int hashCode() {
    return Objects.hash(after, history);
  }

  void checkHistory(UUID expected) {
    if (history != null && !history.equals(expected)) {
      throw new OtherHistoryException(
          "the histories "
              + history
              + " and "
              + expected
              + " differ, so a token is from before a restore or from another store;"
              + " delete the processor's tokens, and rebuild its read model");
    }
  }
}

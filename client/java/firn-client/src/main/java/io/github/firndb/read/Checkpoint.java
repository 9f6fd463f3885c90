package io.github.firndb.read;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Position;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a subscription can continue. Store its {@link #token()} with the read model, together with
 * {@link Subscription#checkpointTime()}.
 *
 * @param position everything up to and including it was delivered
 * @param history the id of the history that the position belongs to
 * @param began when the subscription started anew, until it has read what the store had then. It
 *     neither gets nor misses the events that were hidden at that time.
 */
public record Checkpoint(Position position, UUID history, @Nullable String began) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "(\\d{1,18})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:-(\\d+\\.\\d+))?");

  /** Rejects null. */
  public Checkpoint {
    requireNonNull(position, "position");
    requireNonNull(history, "history");
  }

  /** Creates a checkpoint after which a subscription must get every event. */
  public Checkpoint(Position position, UUID history) {
    this(position, history, null);
  }

  /** Returns the checkpoint of a token. */
  public static Checkpoint parse(String token) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "\"" + token + "\" is not a valid checkpoint; pass the token of a Checkpoint");
    }
    var position = new Position(Long.parseLong(parts.group(1)));
    return new Checkpoint(position, UUID.fromString(parts.group(2)), parts.group(3));
  }

  /** Returns the checkpoint as text, which {@link #parse} reads back. */
  public String token() {
    return position + "-" + history + (began == null ? "" : "-" + began);
  }

  @Override
  public String toString() {
    return token();
  }
}

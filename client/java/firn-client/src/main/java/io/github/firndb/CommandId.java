package io.github.firndb;

import io.github.firndb.internal.Ids;
import io.github.firndb.internal.Names;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The idempotency key of a write. The ids of its events derive from it, alike in all of Firn's
 * clients, so that a node recognises a retry from any process.
 *
 * @param uuid the key
 */
public record CommandId(UUID uuid) {
  private static final Pattern CANONICAL =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** Rejects null. */
  public CommandId {
    Objects.requireNonNull(uuid, "uuid");
  }

  /** Returns the id for any unique text. A UUID in its canonical form is used as it is. */
  public static CommandId of(String text) {
    Names.require(text, "command id");
    boolean isUuid = CANONICAL.matcher(text).matches();
    return new CommandId(isUuid ? UUID.fromString(text) : Ids.named(new UUID(0, 0), text));
  }

  /** Returns the id for a UUID. */
  public static CommandId of(UUID uuid) {
    return new CommandId(uuid);
  }

  /** Returns a new id. */
  public static CommandId random() {
    return new CommandId(UUID.randomUUID());
  }

  /** Returns the id of the command's event with this index, from 0. */
  public UUID eventId(long index) {
    if (index < 0) {
      throw new IllegalArgumentException("the index " + index + " is negative; use 0 or more");
    }
    return Ids.derived(uuid, index);
  }

  /** Returns the UUID, which {@link #of(String)} reads back. */
  @Override
  public String toString() {
    return uuid.toString();
  }
}

package io.github.firndb.append;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A condition that makes the append a conflict if a selected event exists.
 *
 * @param position only events after it count; all do if it is null
 * @param history the id of the history that the position belongs to
 */
public record Unless(Selection selection, @Nullable Position position, @Nullable UUID history)
    implements Part {
  /** Rejects a null selection. */
  public Unless {
    requireNonNull(selection, "selection");
  }

  /** Requires that no event of any stream matches. */
  public static Unless matches(Query query) {
    return matches(Selection.query(query));
  }

  /** Requires that the selection has no event. */
  public static Unless matches(Selection selection) {
    return new Unless(selection, null, null);
  }

  /** Counts only the events after a position, and fails if a restore has replaced its history. */
  public Unless after(Position position, UUID history) {
    return new Unless(
        selection, requireNonNull(position, "position"), requireNonNull(history, "history"));
  }

  /** Counts only the events after a position. Without its history, a restore can go unnoticed. */
  public Unless after(Position position) {
    return new Unless(selection, requireNonNull(position, "position"), history);
  }
}

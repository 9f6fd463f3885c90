package io.github.firndb.decide;

import io.github.firndb.internal.http.Session;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Loads the state of one command, as often as it is needed. */
interface Loader<S> {
  /** Refuses a source that does not suit the command. */
  static <S> Loader<S> of(Session session, Command command, StateSource<S> source) {
    if (source instanceof Decider<S, ?> decider) {
      return new EventLoader<>(session, command, decider);
    }
    return new FoldLoader<>(session, command, (Fold<S>) source);
  }

  /** Returns a new instance of the state at a point, or with null of the present one. */
  Loaded<S> load(@Nullable String at) throws OvertakenException;

  @Nullable UnaryOperator<S> partialHandler();
}

package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.internal.Names;
import io.github.firndb.json.Json;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node compute a stream's state, from the latest snapshot of a declared fold. It is
 * immutable.
 */
public final class Fold<S> implements StateSource<S> {
  private final String name;
  private final Class<S> stateClass;
  private final @Nullable UnaryOperator<S> onPartial;

  private Fold(String name, Class<S> stateClass, @Nullable UnaryOperator<S> onPartial) {
    this.name = Names.require(name, "fold's name");
    this.stateClass = requireNonNull(stateClass, "stateClass");
    this.onPartial = onPartial;
  }

  /** Returns the declared fold with this name, whose state is read into a class. */
  public static <S> Fold<S> named(String name, Class<S> stateClass) {
    return new Fold<>(name, stateClass, null);
  }

  /** Returns the declared fold with this name, whose state stays JSON. */
  public static Fold<Json> named(String name) {
    return named(name, Json.class);
  }

  /**
   * Returns a copy that handles a state which lacks truncated or expired events. The handler
   * returns the state to decide on, or throws to reject the command. Without one, the client warns.
   */
  public Fold<S> onPartial(UnaryOperator<S> handler) {
    return new Fold<>(name, stateClass, requireNonNull(handler, "handler"));
  }

  String name() {
    return name;
  }

  Class<S> stateClass() {
    return stateClass;
  }

  @Nullable UnaryOperator<S> partialHandler() {
    return onPartial;
  }
}

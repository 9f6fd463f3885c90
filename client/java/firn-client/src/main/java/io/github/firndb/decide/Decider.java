package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Computes a state from events. It is immutable, so threads can share one.
 *
 * @param <S> the state
 * @param <E> the data of the events
 */
public final class Decider<S, E> implements StateSource<S> {
  private final Class<E> eventClass;
  private final Supplier<S> initial;
  private final BiFunction<S, Event<E>, S> evolve;
  private final @Nullable UnaryOperator<S> onPartial;

  private Decider(
      Class<E> eventClass,
      Supplier<S> initial,
      BiFunction<S, Event<E>, S> evolve,
      @Nullable UnaryOperator<S> onPartial) {
    this.eventClass = requireNonNull(eventClass, "eventClass");
    this.initial = requireNonNull(initial, "initial");
    this.evolve = requireNonNull(evolve, "evolve");
    this.onPartial = onPartial;
  }

  /**
   * Returns a decider for typed events.
   *
   * @param eventClass a sealed interface or one class, which must cover every event that is loaded
   * @param initial is called for each load. If the state is mutable, it must return a new one, as
   *     {@code ArrayList::new} does.
   * @param evolve returns the state after an event, and may change the one that it is given
   */
  public static <S, E> Decider<S, E> of(
      Class<E> eventClass, Supplier<S> initial, BiFunction<S, Event<E>, S> evolve) {
    return new Decider<>(eventClass, initial, evolve, null);
  }

  /** Like {@link #of(Class, Supplier, BiFunction)}, for untyped events. */
  public static <S> Decider<S, Payload> of(
      Supplier<S> initial, BiFunction<S, Event<Payload>, S> evolve) {
    return of(Payload.class, initial, evolve);
  }

  /**
   * Returns a copy that handles a state which lacks truncated or expired events. The handler
   * returns the state to decide on, or throws to reject the command. Without one, the client warns,
   * or with {@link Command#lastEventOnly} fails.
   */
  public Decider<S, E> onPartial(UnaryOperator<S> handler) {
    return new Decider<>(eventClass, initial, evolve, requireNonNull(handler, "handler"));
  }

  /** Returns the class that events are read with. */
  public Class<E> eventClass() {
    return eventClass;
  }

  /** Returns the state before the first event. */
  public S initialState() {
    return initial.get();
  }

  /** Returns the state after an event. */
  public S evolve(S state, Event<E> event) {
    return evolve.apply(state, event);
  }

  @Nullable UnaryOperator<S> partialHandler() {
    return onPartial;
  }
}

package io.github.firndb.decide;

/**
 * A state that existed in the store.
 *
 * @param position that of its last event, or 0 if it has none
 */
record Loaded<S>(S state, Guard guard, long position, boolean partial) {
  Loaded(S state, Guard guard, long position) {
    this(state, guard, position, /* partial= */ false);
  }

  Loaded<S> withGuard(Guard other) {
    return new Loaded<>(state, other, position, partial);
  }

  Loaded<S> partialIf(boolean condition) {
    return new Loaded<>(state, guard, position, partial || condition);
  }
}

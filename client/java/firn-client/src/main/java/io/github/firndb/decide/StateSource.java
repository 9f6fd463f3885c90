package io.github.firndb.decide;

/** Where a decision's state comes from: a {@link Decider} in this JVM, or a node's {@link Fold}. */
public sealed interface StateSource<S> permits Decider, Fold {}

package io.github.firndb.schedule;

/** When a schedule fires: once at a {@link Due} time, or by a {@link Recurrence}. */
public sealed interface Timing permits Due, Recurrence {}

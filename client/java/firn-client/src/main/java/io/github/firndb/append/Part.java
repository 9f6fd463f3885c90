package io.github.firndb.append;

/** A part of an atomic append: an event, a condition, or a change of a schedule. */
public sealed interface Part
    permits NewEvent, Check, Unless, SetSchedule, MoveSchedule, CancelSchedule {}

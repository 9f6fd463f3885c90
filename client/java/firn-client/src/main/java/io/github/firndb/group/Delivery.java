package io.github.firndb.group;

import io.github.firndb.Event;

/**
 * An event for a handler. It may be delivered again, with the same id.
 *
 * @param attempt counts from 1
 * @param replay whether the event was parked before or is redelivered, or the group was rewound
 * @param lastAttempt whether any failure of this attempt parks the event
 */
public record Delivery<E>(Event<E> event, int attempt, boolean replay, boolean lastAttempt) {}

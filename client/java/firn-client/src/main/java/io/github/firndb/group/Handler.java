package io.github.firndb.group;

/** Handles a group's events. It must be idempotent, because an event can be delivered twice. */
@FunctionalInterface
public interface Handler<E> {
  /**
   * Handles one event, which is acknowledged when this returns. If the thread's interrupt flag is
   * set by then, the attempt fails instead.
   *
   * @throws ParkException to park the event
   * @throws RetryAfterException to fail the attempt, and choose the delay before the next
   * @throws Exception to fail the attempt
   */
  void handle(Delivery<E> delivery) throws Exception;
}

package io.github.firndb.schedule;

/** Where a schedule is in its lifecycle. */
public enum ScheduleState {
  /** No schedule has the key. */
  NONE,
  /** It waits for its due time. A recurring schedule stays pending between firings. */
  PENDING,
  /** Its events were appended. */
  FIRED,
  /** It was cancelled. */
  CANCELLED,
  /** One of its conditions did not hold when it was due. */
  SKIPPED,
  /** Its events were rejected for another reason. */
  FAILED
}

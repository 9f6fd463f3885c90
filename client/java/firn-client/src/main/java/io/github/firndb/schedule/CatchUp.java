package io.github.firndb.schedule;

/** What a recurring schedule does about occurrences that it missed during an outage. */
public enum CatchUp {
  /** It fires once for all of them. */
  ONCE,
  /** It fires for each of them. */
  ALL
}

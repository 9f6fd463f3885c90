package io.github.firndb.group;

/** What an ordered group does with a stream after it has parked one of its events. */
public enum OnPark {
  /** The later events wait until the parked one is replayed or dropped. */
  STOP,
  /** The later events are delivered. */
  CONTINUE
}

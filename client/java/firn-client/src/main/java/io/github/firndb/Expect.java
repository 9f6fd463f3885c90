package io.github.firndb;

/** What must hold for a stream before a write: one of the constants, or its last revision. */
public sealed interface Expect permits Revision, Existence {
  /** The stream may be in any state. */
  Expect ANY = Existence.EITHER;

  /** The stream must not exist. */
  Expect NONE = Existence.ABSENT;

  /** The stream must exist. */
  Expect EXISTS = Existence.PRESENT;
}

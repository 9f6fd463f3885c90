package io.github.firndb.append;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Expect;
import io.github.firndb.internal.Names;

/** An expectation of a stream that the append does not write. */
public record Check(String stream, Expect expect) implements Part {
  /** Rejects null and an empty name. */
  public Check {
    Names.require(stream, "stream name");
    requireNonNull(expect, "expect");
  }

  /** Makes the append a conflict unless the expectation holds for the stream. */
  public static Check of(String stream, Expect expect) {
    return new Check(stream, expect);
  }
}

package io.github.firndb.decide;

import io.github.firndb.append.Part;
import java.util.List;

/** A business rule. It can run several times for one command, so it must have no side effects. */
@FunctionalInterface
public interface Decision<S> {
  /** Returns what to append, which may be nothing. To reject the command, throw an exception. */
  List<? extends Part> decide(S state);
}

package io.github.firndb.decide;

import io.github.firndb.Expect;
import io.github.firndb.append.Check;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.FailedCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What makes an append fail if the loaded state is out of date.
 *
 * @param own the expectation of the stream that was loaded; null for a query
 * @param others the expectations of system streams
 */
record Guard(@Nullable Check own, @Nullable Unless condition, List<Check> others) {
  static Guard of(String stream, Expect expect) {
    return new Guard(new Check(stream, expect), null, List.of());
  }

  static Guard of(Unless condition) {
    return new Guard(null, condition, List.of());
  }

  /** Returns the parts with this guard. Its condition comes first, and so has the index 0. */
  List<Part> protect(List<Part> parts) {
    List<Part> guarded = new ArrayList<>();
    if (condition != null) {
      guarded.add(condition);
    }
    guarded.addAll(others);
    guarded.addAll(own == null ? parts : expecting(own, parts));
    return guarded;
  }

  /** Returns false if one of the decision's own conditions has failed. */
  boolean caused(ConflictException conflict) {
    FailedCondition failed = conflict.condition();
    if (failed != null) {
      return condition != null && failed.index() == 0;
    }
    return Stream.concat(Stream.ofNullable(own), others.stream())
        .anyMatch(check -> check.stream().equals(conflict.stream()));
  }

  private static List<Part> expecting(Check check, List<Part> parts) {
    List<Part> guarded = new ArrayList<>(parts);
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i) instanceof NewEvent event && event.stream().equals(check.stream())) {
        if (event.expect() != null) {
          throw new IllegalArgumentException(
              "decide sets the expected revision of \"" + event.stream() + "\"; omit expect");
        }
        guarded.set(i, event.expect(check.expect()));
        return guarded;
      }
    }
    guarded.add(0, check);
    return guarded;
  }
}

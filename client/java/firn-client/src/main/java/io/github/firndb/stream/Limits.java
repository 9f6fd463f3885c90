package io.github.firndb.stream;

import static java.util.Objects.requireNonNull;

import io.github.firndb.internal.Params;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A retention policy, such as {@code Limits.NONE.maxCount(100)}. Null means no limit. */
public record Limits(@Nullable Duration maxAge, @Nullable Long maxCount) {
  /** The policy without limits. */
  public static final Limits NONE = new Limits(null, null);

  /** Requires positive limits, because a node would take zero for no limit. */
  public Limits {
    if (maxAge != null && maxAge.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException(
          "the maximum age is " + maxAge + "; pass a positive duration");
    }
    if (maxCount != null) {
      Params.positive(maxCount, "maximum count");
    }
  }

  /** Returns a copy that hides events once they are older than this. */
  public Limits maxAge(Duration maxAge) {
    return new Limits(requireNonNull(maxAge, "maxAge"), maxCount);
  }

  /** Returns a copy that hides all but this many of each stream's newest events. */
  public Limits maxCount(long maxCount) {
    return new Limits(maxAge, maxCount);
  }
}

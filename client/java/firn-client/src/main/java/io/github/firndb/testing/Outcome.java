package io.github.firndb.testing;

import static java.util.Objects.requireNonNullElse;

import io.github.firndb.append.Part;
import io.github.firndb.codec.Codec;
import io.github.firndb.internal.PartEncoder;
import io.github.firndb.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a decision has returned or thrown in {@link Given#when}. A check that fails throws {@link
 * AssertionError}.
 */
public final class Outcome {
  private final List<Part> parts;
  private final @Nullable Exception rejection;
  private final Codec codec;

  Outcome(List<Part> parts, @Nullable Exception rejection, Codec codec) {
    this.parts = parts;
    this.rejection = rejection;
    this.codec = codec;
  }

  /** Asserts that the decision has not thrown, and returns its parts for other assertions. */
  public List<Part> parts() {
    if (rejection != null) {
      throw new AssertionError("expected a result, but the decision threw " + rejection, rejection);
    }
    return parts;
  }

  /**
   * Asserts that the decision would append exactly this. Data is compared as JSON, where 1.0
   * differs from 1.00.
   */
  public void then(Part... expected) {
    Json got = PartEncoder.encode(parts(), null, codec);
    Json wanted = PartEncoder.encode(List.of(expected), null, codec);
    if (!got.equals(wanted)) {
      throw new AssertionError("expected " + wanted + ", but got " + got);
    }
  }

  /** Asserts that the decision has thrown such an exception, and returns it. */
  public <X extends Exception> X thenThrows(Class<X> type) {
    return thenThrows(type, "");
  }

  /** Like {@link #thenThrows(Class)}, and the exception's message must contain the text. */
  public <X extends Exception> X thenThrows(Class<X> type, String text) {
    String expected =
        "expected " + type.getName() + (text.isEmpty() ? "" : " with \"" + text + "\"");
    if (rejection == null) {
      throw new AssertionError(expected + ", but got " + parts);
    }
    if (!type.isInstance(rejection)
        || !requireNonNullElse(rejection.getMessage(), "").contains(text)) {
      throw new AssertionError(expected + ", but the decision threw " + rejection, rejection);
    }
    return type.cast(rejection);
  }
}

package io.github.firndb.error;

import io.github.firndb.json.Json;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * A constraint of a fold that has rejected an append.
 *
 * @param index the rejected event's index among all events of the append
 * @param type {@code "unique"} if a unique value is taken, {@code "conserved"} if the changes to a
 *     conserved quantity do not sum to zero, and otherwise null
 * @param holder the stream that has the unique value, if the caller may read it
 * @param difference the sum of the append's changes to the conserved quantity, if the caller may
 *     read their streams
 * @param currency the currency of the difference, if the quantity has several
 */
public record FailedConstraint(
    String name,
    String fold,
    String stream,
    int index,
    @Nullable String type,
    @Nullable String holder,
    @Nullable BigDecimal difference,
    @Nullable String currency) {
  /** Creates one for a constraint on a single stream. */
  public FailedConstraint(String name, String fold, String stream, int index) {
    this(name, fold, stream, index, null, null, null, null);
  }

  static FailedConstraint parse(Json json) {
    return new FailedConstraint(
        json.get("name").asString(),
        json.get("fold").asString(),
        json.get("stream").asString(),
        json.get("index").asInt(),
        json.find("type").map(Json::asString).orElse(null),
        json.find("holder").map(Json::asString).orElse(null),
        json.find("difference").map(Json::asString).map(BigDecimal::new).orElse(null),
        json.find("currency").map(Json::asString).orElse(null));
  }
}

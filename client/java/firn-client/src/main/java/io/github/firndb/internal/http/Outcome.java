package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNullElse;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** What the attempts of one call have shown so far, and so what its caller may be told. */
final class Outcome {
  /** A node reports these only after it has looked for an earlier attempt. */
  private static final Set<String> CONCLUSIVE =
      Set.of(
          "conflict",
          "id-reused",
          "partial-repeat",
          "deleted-since",
          "incomplete",
          "already-exists",
          "not-found",
          "deleted",
          "tombstoned");

  private final Map<String, FirnException> failures = new LinkedHashMap<>();
  private boolean uncertain;

  /** Returns whether an attempt may have made the change. Once true, it stays true. */
  boolean isUncertain() {
    return uncertain;
  }

  void markUncertain() {
    uncertain = true;
  }

  void add(String place, FirnException failure) {
    failures.put(place, failure);
  }

  /** Returns the exception for an error that ends the call. */
  FirnException rejected(FirnException error, boolean answersCall) {
    boolean isConclusive = answersCall && CONCLUSIVE.contains(error.kind());
    return !uncertain || isConclusive
        ? error
        : unknown(
            "an earlier attempt may have succeeded, but the retry failed: " + error.getMessage(),
            error);
  }

  /** Returns the exception for a call that was cancelled, or has failed inside the client. */
  RuntimeException aborted(RuntimeException cause) {
    return uncertain ? endedEarly(cause) : cause;
  }

  static FirnException endedEarly(RuntimeException cause) {
    return unknown(
        "the change may have been made, but the call ended early: " + cause.getMessage(), cause);
  }

  FirnException notRepeatable(FirnException last) {
    return unknown(
        "the change may have been made, and a retry could make it twice: " + last.getMessage(),
        last);
  }

  FirnException outOfTime(FirnException last) {
    Throwable cause = requireNonNullElse(last.getCause(), last);
    if (uncertain) {
      return unknown(
          "the change may have been made; retry it with the same ids: " + summary(), cause);
    }
    if (last.retry() == Retry.SAFE && !(last instanceof UnavailableException)) {
      return last;
    }
    return Failures.causedBy(
        cause,
        new UnavailableException(
            "no node answered in time; check the addresses and that Firn is running: "
                + summary()));
  }

  boolean areAllOld(List<String> urls) {
    return urls.stream().allMatch(url -> failures.get(url) instanceof Failures.OldNodeException);
  }

  private String summary() {
    var text = new StringJoiner("; ");
    failures.forEach((place, failure) -> text.add(place + ": " + failure.getMessage()));
    return text.toString();
  }

  private static FirnException unknown(String message, Throwable cause) {
    return Failures.causedBy(cause, new UnknownOutcomeException(message));
  }
}

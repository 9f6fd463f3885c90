package io.github.firndb.internal.http;

/** A bearer token, and what the nodes have said about it. */
final class Token {
  final String text;
  volatile boolean accepted;
  volatile boolean rejected;
  private final long trialEnd;

  Token(String text, long trialNanos) {
    this.text = text;
    this.trialEnd = System.nanoTime() + trialNanos;
  }

  /**
   * Returns whether it has just replaced another token, and no node has accepted it yet. If it is
   * rejected too, a further token will not help.
   */
  boolean isOnTrial() {
    return !accepted && Nanos.until(trialEnd) > 0;
  }
}

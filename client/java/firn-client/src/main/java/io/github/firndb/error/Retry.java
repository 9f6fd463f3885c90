package io.github.firndb.error;

/** Whether a call that has failed may be repeated. */
public enum Retry {
  /** The same call would fail again. */
  NO,
  /** The call had no effect, and may succeed later. */
  SAFE,
  /** The call may have had an effect. Repeat it only with the same ids. */
  SAME_IDS;

  static Retry parse(String text) {
    return switch (text) {
      case "no" -> NO;
      case "safe" -> SAFE;
      default -> SAME_IDS; // what is not understood must not count as "no effect"
    };
  }
}

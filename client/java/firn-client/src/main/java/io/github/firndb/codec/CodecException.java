package io.github.firndb.codec;

import org.jspecify.annotations.Nullable;

/** Data does not fit a class, or a value has no JSON form. */
public final class CodecException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** A JSON pointer. */
  private final String field;

  /** Reports a problem at a JSON pointer, which is empty for the whole value. */
  public CodecException(String field, String problem) {
    this(field, problem, null);
  }

  /** Reports a problem at a JSON pointer, with its cause. */
  public CodecException(String field, String problem, @Nullable Throwable cause) {
    super(field.isEmpty() ? problem : field + ": " + problem, cause);
    this.field = field;
  }

  /** Returns a JSON pointer such as {@code /lines/0/price}, or "" for the whole value. */
  public String field() {
    return field;
  }
}

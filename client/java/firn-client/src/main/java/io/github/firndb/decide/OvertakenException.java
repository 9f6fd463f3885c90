package io.github.firndb.decide;

import io.github.firndb.error.FirnException;

/** Events were removed or changed during a load, which has to start again. */
final class OvertakenException extends Exception {
  private static final long serialVersionUID = 1;

  OvertakenException(String message) {
    super(message);
  }

  OvertakenException(FirnException cause) {
    super(cause.getMessage(), cause);
  }
}

package com.example.bank;

import io.github.firndb.error.BusyException;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.error.TimedOutException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

@RestControllerAdvice
class ErrorAdvice {
  @ExceptionHandler(NotFoundException.class)
  ProblemDetail notFound() {
    return ProblemDetail.forStatusAndDetail(HttpStatus.NOT_FOUND, "There is no such account.");
  }

  @ExceptionHandler(IdReusedException.class)
  ProblemDetail keyReused() {
    return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "Another request used this key.");
  }

  @ExceptionHandler({
    BusyException.class,
    ConflictException.class,
    TimedOutException.class,
    UnavailableException.class,
    UnknownOutcomeException.class
  })
  ProblemDetail retry() {
    return ProblemDetail.forStatusAndDetail(
        HttpStatus.SERVICE_UNAVAILABLE, "Retry with the same key.");
  }
}

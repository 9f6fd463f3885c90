package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnsupportedException;
import java.lang.System.Logger.Level;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Tries one call on one node after another, as long as that is safe and there is time. */
final class RetryLoop {
  private static final long LIMIT_MIN_NANOS = 50 * Nanos.MILLISECOND;
  private static final long LIMIT_MAX_NANOS = 300 * Nanos.SECOND; // of a node, but for a query
  private static final long PAUSE_MIN_NANOS = 20 * Nanos.MILLISECOND;
  private static final long PAUSE_MAX_NANOS = 500 * Nanos.MILLISECOND;

  /** A node that has held a long-running call for this long was working on it. */
  private static final long LONG_WORK_NANOS = 30 * Nanos.SECOND;

  private final Session session;
  private final Nodes nodes;
  private final Call call;
  private final Outcome outcome = new Outcome();

  private long end;
  private long patienceNanos;
  private long pauseNanos;
  private boolean ranOutOfTime;
  private @Nullable Attempt unauthenticated; // the previous attempt, if its token was rejected

  RetryLoop(Session session, Call call) {
    this.session = session;
    this.nodes = session.transport.nodes;
    this.call = call;
  }

  /** Returns the attempt that succeeded. A persistent call starts again whenever its time is up. */
  Attempt run(boolean persistent) {
    try {
      return persistent ? untilAnswered() : untilTimeout();
    } catch (FirnException e) {
      throw e;
    } catch (RuntimeException e) {
      throw outcome.aborted(e);
    }
  }

  private Attempt untilAnswered() {
    while (true) {
      try {
        return untilTimeout();
      } catch (FirnException e) {
        if (!ranOutOfTime) {
          throw e;
        }
        Transport.LOG.log(Level.WARNING, "still trying: " + e.getMessage());
        session.cancellation.sleep(PAUSE_MAX_NANOS);
      }
    }
  }

  private Attempt untilTimeout() {
    end =
        System.nanoTime()
            + Nanos.of(requireNonNullElse(call.timeout, session.timeout()))
            + Nanos.of(call.wait);
    patienceNanos = Nanos.of(call.patience);
    pauseNanos = PAUSE_MIN_NANOS;
    ranOutOfTime = false;
    while (true) {
      session.cancellation.check();
      awaitToken();
      Attempt attempt = attemptInTurn();
      FirnException failure = attempt.failure();
      if (failure == null) {
        return attempt;
      }
      outcome.add(attempt.url, failure);
      if (!prepareRenewal(attempt, failure)) {
        prepareRetry(attempt, failure);
      }
    }
  }

  private void awaitToken() {
    FirnException failure = session.tokens.await(session.cancellation, end, session.timeoutNanos());
    if (failure != null) {
      outcome.add("the token supplier", failure);
      throw failure.retry() == Retry.NO ? outcome.rejected(failure, false) : outOfTime(failure);
    }
  }

  private Attempt attemptInTurn() {
    String queue = call.queue();
    if (queue == null) {
      return attempt();
    }
    Turns turns = session.transport.queues.computeIfAbsent(queue, name -> new Turns());
    if (!turns.acquire(session.cancellation, Nanos.until(end))) {
      var crowded =
          new UnavailableException(
              "too many calls of /v1/"
                  + call.path
                  + " were waiting; send fewer, or raise the timeout");
      outcome.add("this client", crowded);
      throw outOfTime(crowded);
    }
    try {
      return attempt();
    } finally {
      turns.release();
    }
  }

  private Attempt attempt() {
    Token token = session.tokens.current();
    if (token != null
        && unauthenticated != null
        && token.text.equals(requireNonNull(unauthenticated.token).text)) {
      token.rejected = true;
      throw outcome.rejected(requireNonNull(unauthenticated.failure()), false);
    }
    unauthenticated = null;
    Surveys surveys = session.transport.surveys;
    if (surveys.isDue()) {
      surveys.runIfDue(session, new Discovery(session, token, limit(Surveys.LIMIT_NANOS)));
    }
    String conflict = surveys.conflict();
    // A worker that could not acknowledge must not take events either.
    boolean takes = call.method.equals("POST") && call.path.endsWith("/take");
    if (conflict != null && (call.changes || takes)) {
      ranOutOfTime = true; // a persistent call waits for the operator
      throw outcome.rejected(new UnavailableException(conflict), false);
    }
    var attempt = new Attempt(session, call, token, limit(patienceNanos));
    attempt.run(outcome);
    return attempt;
  }

  private long limit(long wantedNanos) {
    long left = Nanos.until(end) - Nanos.of(call.wait);
    long most = call.path.equals("sql") ? Long.MAX_VALUE : LIMIT_MAX_NANOS;
    return Math.max(LIMIT_MIN_NANOS, Math.min(Math.min(wantedNanos, left), most));
  }

  /** Returns whether the call is to be repeated with a new token. */
  private boolean prepareRenewal(Attempt attempt, FirnException failure) {
    boolean isAboutToken = failure instanceof UnauthenticatedException && attempt.passedChecks();
    if (!isAboutToken || attempt.token == null || !session.tokens.renews()) {
      return false;
    }
    attempt.token.rejected = true;
    // Evaluated only now, because a node may hold a request until its token expires.
    if (attempt.token.isOnTrial()) {
      return false;
    }
    unauthenticated = attempt;
    nodes.forgetCheck(); // the request for the members may have been rejected too
    if (call.longRunning) {
      extendTime();
    }
    return true;
  }

  /** Moves on to the next node and pauses, or throws if the call must end. */
  private void prepareRetry(Attempt attempt, FirnException failure) {
    if (failure.retry() == Retry.NO) {
      throw outcome.rejected(failure, attempt.passedChecks());
    }
    nodes.leave(attempt.url);
    if (outcome.isUncertain() && !call.idempotent) {
      throw outcome.notRepeatable(failure);
    }
    if (outcome.areAllOld(nodes.all())) {
      throw outcome.rejected(new UnsupportedException(failure.getMessage()), false);
    }
    if (call.longRunning && attempt.elapsedNanos() >= LONG_WORK_NANOS) {
      extendTime();
    }
    if (Nanos.until(end) <= pauseNanos) {
      throw outOfTime(failure);
    }
    if (attempt.usedAllItsTime()) { // the call may be slow on every node
      patienceNanos = Math.min(2 * patienceNanos, LIMIT_MAX_NANOS);
    }
    session.cancellation.sleep(ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos));
    pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
  }

  private void extendTime() {
    end = System.nanoTime() + Math.max(Nanos.until(end), session.timeoutNanos());
  }

  private FirnException outOfTime(FirnException last) {
    ranOutOfTime = true;
    return outcome.outOfTime(last);
  }
}

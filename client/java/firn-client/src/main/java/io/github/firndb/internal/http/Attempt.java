package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.UnauthenticatedException;
import org.jspecify.annotations.Nullable;

/** One attempt of a call: checks the current node, and sends the call to it. */
final class Attempt {
  private static final long CHECK_NANOS = 2 * Nanos.SECOND;

  final String url;
  final @Nullable Token token;
  private final Discovery discovery;
  private final Session session;
  private final Call call;
  private final long limitNanos;
  private final long began = System.nanoTime();

  private @Nullable Store store;
  private @Nullable Exchange exchange;
  private @Nullable Response response;
  private @Nullable FirnException failure;

  Attempt(Session session, Call call, @Nullable Token token, long limitNanos) {
    this.session = session;
    this.call = call;
    this.token = token;
    this.limitNanos = limitNanos;
    url = session.transport.nodes.current();
    discovery = new Discovery(session, token, Math.min(limitNanos, CHECK_NANOS));
  }

  /**
   * Ends with a response or a failure, unless it is cancelled. Marks what may have been changed.
   */
  void run(Outcome outcome) {
    try {
      store = discovery.check(url);
      session.requireSameStore(store);
      if (token != null && token.isOnTrial() && call.isHeld()) {
        tryToken();
      }
      exchange = new Exchange(session, url, call, token, limitNanos, store);
      response = exchange.result();
      session.bindTo(store);
    } catch (FirnException e) {
      failure = e;
      if (exchange != null && exchange.isUncertainAfter(e)) {
        outcome.markUncertain();
      }
      boolean isResult = e.retry() == Retry.NO && !(e instanceof UnauthenticatedException);
      boolean binds = isResult || outcome.isUncertain();
      if (passedChecks() && binds) {
        session.bindTo(store);
      }
    } catch (RuntimeException e) {
      if (exchange != null && exchange.mayHaveChanged()) {
        outcome.markUncertain();
      }
      throw e;
    }
  }

  @Nullable FirnException failure() {
    return failure;
  }

  Response response() {
    return requireNonNull(response);
  }

  /** Returns whether a failure is that of the call itself, and not of a check before it. */
  boolean passedChecks() {
    return exchange != null;
  }

  long elapsedNanos() {
    return Nanos.since(began);
  }

  boolean usedAllItsTime() {
    return elapsedNanos() >= limitNanos;
  }

  /** A held request that ends with its token looks like a rejected one. This tells them apart. */
  private void tryToken() {
    try {
      new Exchange(session, url, Call.get("whoami"), token, Math.min(limitNanos, CHECK_NANOS), null)
          .result();
    } catch (FirnException e) {
      if (e.retry() != Retry.NO) { // otherwise the call itself will tell
        throw e;
      }
    }
  }
}

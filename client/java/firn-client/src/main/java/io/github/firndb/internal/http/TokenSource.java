package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.github.firndb.error.FirnException;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The user's token: none, a fixed one, or a supplier's. A supplier's token is kept until a node
 * rejects it, and all requests share one call of the supplier.
 */
public final class TokenSource {
  private static final Pattern FIXED = Pattern.compile("[ -~]+");
  private static final Pattern SUPPLIED = Pattern.compile("[!-~]+");

  private final @Nullable Supplier<String> supplier;
  private final long pauseNanos; // between two calls of the supplier
  private final long trialNanos;

  // Written under this object's lock.
  private volatile @Nullable Token current;
  private volatile @Nullable FirnException failure; // of the supplier's last call
  private volatile long nextCall = System.nanoTime(); // no call begins earlier
  private CompletableFuture<Boolean> nextResult = new CompletableFuture<>();

  TokenSource(@Nullable Supplier<String> supplier, long pauseNanos, long trialNanos) {
    this.supplier = supplier;
    this.pauseNanos = pauseNanos;
    this.trialNanos = trialNanos;
  }

  /** Returns a source without a token. */
  public static TokenSource none() {
    return new TokenSource(null, 0, 0);
  }

  /** Returns a source with one token. */
  public static TokenSource fixed(String token) {
    String text = token.strip();
    if (!FIXED.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "the token is empty or has a line break or another invalid character; check it");
    }
    TokenSource source = none();
    source.current = new Token(text, 0);
    return source;
  }

  /** Returns a source that asks the supplier for each new token. */
  public static TokenSource renewing(Supplier<String> supplier) {
    return new TokenSource(requireNonNull(supplier, "tokens"), Nanos.SECOND, Nanos.SECOND);
  }

  boolean renews() {
    return supplier != null;
  }

  @Nullable Token current() {
    return current;
  }

  /** Waits until there is a token to send, at most until {@code end}. Returns why there is none. */
  @Nullable FirnException await(Cancellation cancellation, long end, long timeoutNanos) {
    Token old = current;
    boolean isUsable = old != null && !old.rejected;
    if (isUsable || !renews()) {
      return null;
    }
    while (isCurrent(old)) {
      if (Nanos.until(end) <= 0) {
        return requireNonNullElse(
            failure, new UnavailableException("it returned no new token in time"));
      }
      CompletableFuture<Boolean> result;
      synchronized (this) {
        if (!isCurrent(old)) {
          break;
        }
        renew(old, timeoutNanos);
        result = nextResult;
      }
      boolean returned =
          cancellation.await(result, Math.min(Nanos.until(end), Nanos.until(nextCall)));
      if (returned && failure instanceof UnauthenticatedException unusable) {
        return new UnauthenticatedException(unusable.getMessage()); // one for each thread
      }
    }
    return null;
  }

  /** Calls the supplier in the background, if {@code old} is still current and a call is due. */
  synchronized void renew(@Nullable Token old, long timeoutNanos) {
    if (!renews() || !isCurrent(old) || Nanos.until(nextCall) > 0) {
      return;
    }
    // A supplier that hangs must block neither the client for good nor the JVM's exit.
    nextCall = System.nanoTime() + Math.max(timeoutNanos, pauseNanos);
    Thread.ofPlatform().name("firn-token").daemon().start(() -> fetch(old));
  }

  private void fetch(@Nullable Token old) {
    try {
      finish(old, requireNonNull(supplier).get(), null);
    } catch (Throwable e) {
      finish(old, null, e);
    }
  }

  private synchronized void finish(
      @Nullable Token old, @Nullable String text, @Nullable Throwable thrown) {
    if (!isCurrent(old)) {
      return; // a later call was faster
    }
    failure = null;
    nextCall = System.nanoTime() + pauseNanos;
    if (thrown != null) {
      failure = Failures.causedBy(thrown, new UnavailableException("it threw " + thrown));
    } else if (text == null || !SUPPLIED.matcher(text.strip()).matches()) {
      String what =
          text == null ? "null" : "text that is empty, or has spaces or invalid characters";
      failure =
          new UnauthenticatedException(
              "the token supplier returned "
                  + what
                  + "; return only the token, without \"Bearer\"");
    } else if (old == null) {
      // The first token may come from a cache, and need replacing at once.
      nextCall = System.nanoTime();
      current = new Token(text.strip(), 0);
    } else {
      current = new Token(text.strip(), trialNanos);
    }
    nextResult.complete(true);
    nextResult = new CompletableFuture<>();
  }

  private boolean isCurrent(@Nullable Token token) {
    return Objects.equals(current, token);
  }
}

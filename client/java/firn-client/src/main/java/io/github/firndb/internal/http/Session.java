package io.github.firndb.internal.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.github.firndb.Warning;
import io.github.firndb.codec.Codec;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to a cluster as one user. Threads can share a session.
 *
 * <p>An interrupt, {@link #cancel} or {@link #close} ends a call with a {@code
 * CancellationException}. If the call may have changed something by then, it ends with an {@code
 * UnknownOutcomeException} instead.
 */
public final class Session {
  private static final Store NOT_BEGUN = new Store("", null);

  final Transport transport;
  final TokenSource tokens;
  final Cancellation cancellation;
  private final Lifetime lifetime;

  /** The store in which the operation began. Null outside an operation. */
  private final @Nullable AtomicReference<Store> beganIn;

  /** A hook of {@link #onClose}. */
  public interface Registration extends AutoCloseable {
    /** Removes the hook without running it. */
    @Override
    void close();
  }

  private Session(
      Transport transport,
      TokenSource tokens,
      Lifetime lifetime,
      Cancellation cancellation,
      @Nullable AtomicReference<Store> beganIn) {
    this.transport = transport;
    this.tokens = tokens;
    this.lifetime = lifetime;
    this.cancellation = cancellation;
    this.beganIn = beganIn;
  }

  /** Returns the session of a new client. It connects on its first call. */
  public static Session open(Settings settings, TokenSource tokens) {
    var transport = new Transport(settings);
    var lifetime = new Lifetime(transport::close);
    return new Session(transport, tokens, lifetime, lifetime.closed, null);
  }

  /** Returns the result from the first node that has one. */
  public Json call(Call call) {
    return run(call, false);
  }

  /** Makes a change, and reads its result. A failure to read it leaves the outcome unknown. */
  public <T> T change(Call call, Function<Json, T> read) {
    Json result = call(call);
    try {
      return read.apply(result);
    } catch (RuntimeException e) {
      throw Outcome.endedEarly(e);
    }
  }

  /** Like {@link #call}, but outlasts an outage of any length. */
  public Json persist(Call call) {
    return run(call, true);
  }

  /** Returns a stream of server-sent events, which connects when it is first read. */
  public EventStream stream(Call call) {
    return new EventStream(this, call);
  }

  /**
   * Returns a session whose calls all go to one cluster and history, even if the client moves on.
   * The positions and outcomes of one mean nothing in the other. An operation inside another is
   * part of it.
   */
  public Session forOperation() {
    return beganIn != null
        ? this
        : new Session(transport, tokens, lifetime, cancellation, new AtomicReference<>(NOT_BEGUN));
  }

  /** Returns a session with its own {@link #cancel}. Cancelling this session also cancels it. */
  public Session cancellable() {
    return new Session(transport, tokens, lifetime, new Cancellation(cancellation), beganIn);
  }

  /** Ends the running and later calls of a {@link #cancellable} session. */
  public void cancel() {
    if (!isCancellable()) {
      throw new IllegalStateException("the session cannot be cancelled; use cancellable()");
    }
    cancellation.cancel("the call was cancelled");
  }

  /** Returns whether this session is cancelled, or its client is closed. */
  public boolean isCancelled() {
    return cancellation.isCancelled();
  }

  /** Returns whether the client is closed. */
  public boolean isClosed() {
    return lifetime.closed.isCancelled();
  }

  /** Pauses. What would end a call also ends the pause. */
  public void sleep(Duration duration) {
    cancellation.sleep(Nanos.of(duration));
  }

  /** Returns the session of a client for another user. Closing it leaves this one open. */
  public Session withToken(String token) {
    try {
      return child(TokenSource.fixed(requireNonNullElse(token, "")));
    } catch (IllegalArgumentException e) {
      // This token comes from a service's caller, not from its settings.
      throw Failures.causedBy(e, new UnauthenticatedException(String.valueOf(e.getMessage())));
    }
  }

  /** Like {@link #withToken(String)}, with tokens that renew. */
  public Session withToken(Supplier<String> supplier) {
    return child(TokenSource.renewing(supplier));
  }

  /** Returns the codec for payloads. */
  public Codec codec() {
    return transport.settings.codec();
  }

  /** Returns the time limit of a call, including its retries. */
  public Duration timeout() {
    return transport.settings.timeout();
  }

  /**
   * Reports a warning. A listener's exception is only logged, because it would make a stored append
   * look failed.
   */
  public void warn(Warning warning) {
    Consumer<Warning> listener = transport.settings.onWarning();
    String text = warning.kind() + ": " + warning.message();
    if (listener == null) {
      Transport.LOG.log(Level.WARNING, text);
      return;
    }
    try {
      listener.accept(warning);
    } catch (Throwable e) { // such as a failed assertion, or a checked exception from Kotlin
      Transport.LOG.log(Level.WARNING, "onWarning has failed for " + text, e);
    }
  }

  /** Adds a hook that runs when this client or its parent closes, while calls still work. */
  public Registration onClose(Runnable hook) {
    return lifetime.onClose(hook);
  }

  /** Returns the client's one instance of a class. Clients from {@code withToken} share it. */
  public <T> T shared(Class<T> type, Supplier<T> create) {
    return type.cast(transport.shared.computeIfAbsent(type, key -> create.get()));
  }

  /** Runs the hooks, and ends the client's calls. A short request in flight may still finish. */
  public void close() {
    lifetime.close();
  }

  boolean isCancellable() {
    return !cancellation.equals(lifetime.closed);
  }

  long timeoutNanos() {
    return Nanos.of(timeout());
  }

  /** Binds the operation to the store that a request named, or else to the client's. */
  void bindTo(@Nullable Store named) {
    Store store = named != null ? named : transport.surveys.store();
    if (store != null) {
      requireNonNull(beganIn).updateAndGet(first -> first.history() == null ? store : first);
    }
  }

  void requireSameStore(@Nullable Store store) {
    Store first = requireNonNull(beganIn).get();
    if (store != null && first.history() != null && !first.equals(store)) {
      throw new OtherHistoryException(
          "the call began in history "
              + first.history()
              + ", but the cluster has history "
              + store.history()
              + " now; it was restored or recovered, so start again,"
              + " and rebuild any read model of the old history");
    }
  }

  private Json run(Call call, boolean persistent) {
    if (!isCancellable()) {
      lifetime.requireOpen();
    }
    return requireNonNull(new RetryLoop(forOperation(), call).run(persistent).response().json());
  }

  private Session child(TokenSource source) {
    Lifetime child = lifetime.child();
    return new Session(transport, source, child, child.closed, null);
  }
}

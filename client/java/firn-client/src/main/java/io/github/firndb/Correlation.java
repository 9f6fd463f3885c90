package io.github.firndb;

import io.github.firndb.internal.Names;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A scope that gives correlation and causation ids to the events that this thread appends. Use it
 * in a try-with-resources statement. Ids that an event has itself take precedence.
 */
public final class Correlation implements AutoCloseable {
  private static final ThreadLocal<@Nullable Correlation> CURRENT = new ThreadLocal<>();

  private final Thread owner = Thread.currentThread();
  private final @Nullable Correlation outer = CURRENT.get();
  private final String correlationId;
  private final @Nullable String causationId;

  private Correlation(String correlationId, @Nullable String causationId) {
    this.correlationId = correlationId;
    this.causationId = causationId;
  }

  /** Makes the event the cause, and passes on its correlation id, or else its own id. */
  public static Correlation causedBy(Event<?> event) {
    String cause = event.id().toString();
    return open(Objects.requireNonNullElse(event.correlationId(), cause), cause);
  }

  /** Sets the correlation id, and keeps the cause of the enclosing scope. */
  public static Correlation with(String correlationId) {
    Names.require(correlationId, "correlation id");
    return open(correlationId, current().map(Correlation::causationId).orElse(null));
  }

  /** Returns the innermost open scope of this thread. */
  public static Optional<Correlation> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  private static Correlation open(String correlationId, @Nullable String causationId) {
    Correlation scope = new Correlation(correlationId, causationId);
    CURRENT.set(scope);
    return scope;
  }

  /** Returns the correlation id that events get. */
  public String correlationId() {
    return correlationId;
  }

  /** Returns the causation id that events get, if any. */
  public @Nullable String causationId() {
    return causationId;
  }

  /** Ends this scope, and any that were left open inside it. */
  @Override
  public void close() {
    if (!owner.equals(Thread.currentThread())) {
      throw new IllegalStateException("the correlation belongs to " + owner + "; close it there");
    }
    for (Correlation open = CURRENT.get(); open != null; open = open.outer) {
      if (equals(open)) {
        CURRENT.set(outer);
        return;
      }
    }
  }
}

package io.github.firndb.axon;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.jspecify.annotations.Nullable;

/** Runs a blocking call on the current thread. A fork-join pool adds a thread meanwhile. */
final class Blocking<T> implements ForkJoinPool.ManagedBlocker {
  private final Supplier<T> call;
  private @Nullable T result;

  private Blocking(Supplier<T> call) {
    this.call = call;
  }

  static <T> T call(Supplier<T> call) {
    var blocking = new Blocking<>(call);
    try {
      ForkJoinPool.managedBlock(blocking);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EventStoreException("the thread was interrupted before it called Firn", e);
    }
    return requireNonNull(blocking.result);
  }

  /** Returns the call's result or failure as a future that is already complete. */
  static <T> CompletableFuture<T> future(Supplier<T> call) {
    return CompletableFuture.supplyAsync(() -> call(call), Runnable::run);
  }

  @Override
  public boolean block() {
    result = call.get();
    return true;
  }

  @Override
  public boolean isReleasable() {
    return result != null;
  }
}

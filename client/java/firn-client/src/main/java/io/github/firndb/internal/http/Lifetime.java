package io.github.firndb.internal.http;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** What ends when a client is closed. A client from {@code withToken} also ends with its parent. */
final class Lifetime {
  final Cancellation closed;
  private final @Nullable Lifetime parent;
  private final Set<Hook> hooks = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Runnable release;

  Lifetime(Runnable release) {
    this(null, release);
  }

  private Lifetime(@Nullable Lifetime parent, Runnable release) {
    this.parent = parent;
    this.release = release;
    this.closed = new Cancellation(parent == null ? null : parent.closed);
  }

  Lifetime child() {
    return new Lifetime(this, () -> {});
  }

  void requireOpen() {
    if (closed.isCancelled()) {
      throw new IllegalStateException("the client is closed; create a new client");
    }
  }

  Session.Registration onClose(Runnable action) {
    var hook = new Hook(action);
    for (Lifetime owner = this; owner != null; owner = owner.parent) {
      owner.hooks.add(hook);
    }
    if (closed.isCancelled()) {
      hook.close();
      requireOpen();
    }
    return hook;
  }

  /** A second call returns at once, because it may come from a handler that the first waits for. */
  void close() {
    if (closing.getAndSet(true)) {
      return;
    }
    try {
      hooks.forEach(Hook::run);
    } finally {
      closed.cancel("the client was closed");
      hooks.forEach(Hook::run); // those that were added meanwhile
      release.run();
    }
  }

  private final class Hook implements Session.Registration {
    private final Runnable action;

    Hook(Runnable action) {
      this.action = action;
    }

    void run() {
      if (!hooks.remove(this)) {
        return;
      }
      close();
      try {
        action.run();
      } catch (RuntimeException e) {
        Transport.LOG.log(Level.WARNING, "a worker or subscription failed to stop cleanly", e);
      }
    }

    @Override
    public void close() {
      for (Lifetime owner = Lifetime.this; owner != null; owner = owner.parent) {
        owner.hooks.remove(this);
      }
    }
  }
}

package io.github.firndb.internal.http;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The addresses that a client knows, and the one that it uses. */
final class Nodes {
  private static final long CHECK_AGE_MAX_NANOS = 5 * Nanos.SECOND;

  private final List<String> given;
  private final String scheme;
  private final Set<String> unusable = ConcurrentHashMap.newKeySet();
  private volatile String current;

  // Guarded by this object's lock.
  private List<String> discovered = List.of();
  private @Nullable String history; // of the node that listed them
  private @Nullable String checked; // the address that last passed its check
  private long checkedAt;

  Nodes(Settings settings) {
    given = settings.addresses();
    scheme = settings.usesTls() ? "https://" : "http://";
    current = given.get(0);
  }

  String current() {
    return current;
  }

  synchronized void use(String url) {
    current = url;
  }

  boolean isGiven(String url) {
    return given.contains(url);
  }

  synchronized List<String> all() {
    return Stream.concat(given.stream(), discovered.stream()).distinct().toList();
  }

  synchronized boolean hasHistory(@Nullable String shown) {
    return Objects.equals(history, shown);
  }

  /** Returns whether the caller must check the address. Only one caller repeats a passed check. */
  synchronized boolean claimCheck(String url) {
    if (!url.equals(checked)) {
      return true;
    }
    boolean isDue = Nanos.since(checkedAt) >= CHECK_AGE_MAX_NANOS;
    if (isDue) {
      checkedAt = System.nanoTime();
    }
    return isDue;
  }

  synchronized void markChecked(String url) {
    checked = url;
    checkedAt = System.nanoTime();
  }

  synchronized void forgetCheck() {
    checked = null;
  }

  /** Replaces the discovered nodes with these, each given as host and port. */
  void discover(List<String> members, @Nullable String history) {
    var urls = new ArrayList<String>();
    for (String member : members) {
      try {
        urls.add(Addresses.normalize(scheme + member));
      } catch (IllegalArgumentException e) {
        if (unusable.add(member)) {
          Transport.LOG.log(Level.WARNING, "a discovered node is not used: " + e.getMessage());
        }
      }
    }
    synchronized (this) {
      this.discovered = urls;
      this.history = history;
    }
  }

  /** Moves on to the next address, unless another call has already left this one. */
  synchronized void leave(String url) {
    if (url.equals(checked)) {
      checked = null;
    }
    if (current.equals(url)) {
      List<String> urls = all();
      current = urls.get((urls.indexOf(url) + 1) % urls.size());
    }
  }

  synchronized void reset() {
    discovered = List.of();
    history = null;
    checked = null;
    current = given.get(0);
  }
}

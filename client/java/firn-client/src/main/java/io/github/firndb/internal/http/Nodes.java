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
  private @Nullable String checked; // the address that last passed its check
  private @Nullable Store checkedStore;
  private long checkedAt;

  Nodes(Settings settings) {
    given = settings.addresses();
    scheme = settings.usesTls() ? "https://" : "http://";
    current = given.get(0);
  }

  String current() {
    return current;
  }

  boolean isGiven(String url) {
    return given.contains(url);
  }

  synchronized List<String> all() {
    return Stream.concat(given.stream(), discovered.stream()).distinct().toList();
  }

  /** Returns whether the caller must check the address. Only one caller repeats a passed check. */
  synchronized boolean claimCheck(String url, @Nullable Store store) {
    if (!url.equals(checked) || !Objects.equals(store, checkedStore)) {
      return true;
    }
    boolean isDue = Nanos.since(checkedAt) >= CHECK_AGE_MAX_NANOS;
    if (isDue) {
      checkedAt = System.nanoTime();
    }
    return isDue;
  }

  synchronized void markChecked(String url, @Nullable Store store) {
    checked = url;
    checkedStore = store;
    checkedAt = System.nanoTime();
  }

  synchronized void forgetCheck() {
    checked = null;
  }

  /** Replaces the discovered nodes with these, each given as host and port. */
  void discover(List<String> members) {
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

  /** Forgets the nodes of the history that the client has left. */
  synchronized void moveTo(String url) {
    discovered = List.of();
    checked = null;
    current = url;
  }
}

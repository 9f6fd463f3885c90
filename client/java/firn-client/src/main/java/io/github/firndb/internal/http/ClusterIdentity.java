package io.github.firndb.internal.http;

import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client with its cluster, although another one may take over an address.
 *
 * <p>A connection can be opened again at any time, to another process on the same port. So each
 * request names its cluster, which the node checks before it does anything.
 */
final class ClusterIdentity {
  private static final String HIDDEN =
      "other"; // from another cluster that does not know the caller
  private static final String ZERO = new UUID(0, 0).toString();

  /** What an address says about itself. The status is 0 if it does not answer. */
  record Shown(int status, @Nullable String id, @Nullable String history) {
    /** Returns whether asking again would not tell more. */
    boolean isAccepted() {
      return status > 0 && status < 500 && status != 401;
    }
  }

  /** Asks an address for its cluster, and may name a store to it. */
  interface Probe {
    Shown ask(String url, boolean withToken, @Nullable Store store);
  }

  private final List<String> given;
  private final Map<String, String> foreign =
      new ConcurrentHashMap<>(); // address to the id it showed
  private volatile @Nullable String id; // written under this object's lock

  ClusterIdentity(Settings settings) {
    given = settings.addresses();
    id = settings.clusterId() == null ? null : settings.clusterId().toString();
  }

  /** Returns null for the id of a node that does not know its cluster yet. */
  static @Nullable String known(@Nullable String id) {
    return "".equals(id) || ZERO.equals(id) ? null : id;
  }

  @Nullable String id() {
    return id;
  }

  /** Throws if an address shows another cluster. A client without a cluster adopts this one. */
  void admit(String url, String shown) {
    if (!shown.equals(HIDDEN)) {
      adopt(shown);
    }
    if (!note(url, shown)) {
      throw new Failures.OtherClusterException(mismatch(shown));
    }
  }

  /**
   * Without a cluster, adopts the one that most addresses show, or in a tie the earliest. Otherwise
   * one stray node at the first address would get all requests of a new client.
   */
  void choose(Map<String, Shown> answers) {
    var shown = new LinkedHashMap<String, String>();
    answers.forEach(
        (url, answer) -> {
          if (answer.id() != null) {
            shown.put(url, answer.id());
          }
        });
    adopt(mostFrequent(shown.values()));
    shown.forEach(this::note);
  }

  private synchronized void adopt(@Nullable String shown) {
    if (id == null) {
      id = shown;
    }
  }

  /** Records what an address shows, and returns whether that is the client's cluster. */
  private boolean note(String url, String shown) {
    if (shown.equals(id)) {
      foreign.remove(url);
      return true;
    }
    if (!shown.equals(foreign.put(url, shown)) && given.contains(url)) {
      Transport.LOG.log(Level.WARNING, url + " is not used: " + mismatch(shown));
    }
    return false;
  }

  private String mismatch(String shown) {
    return "it belongs to another cluster"
        + (shown.equals(HIDDEN) ? "" : " (" + shown + ")")
        + ", not to cluster "
        + id
        + "; correct the address, or to use that cluster,"
        + " restart the program with its id or with none";
  }

  static @Nullable String mostFrequent(Collection<String> ids) {
    return ids.stream()
        .filter(id -> !id.equals(HIDDEN))
        .reduce(
            (best, next) ->
                Collections.frequency(ids, next) > Collections.frequency(ids, best) ? next : best)
        .orElse(null);
  }
}

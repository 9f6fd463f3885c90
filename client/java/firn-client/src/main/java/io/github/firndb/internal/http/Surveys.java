package io.github.firndb.internal.http;

import io.github.firndb.Warning;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.internal.http.ClusterIdentity.Probe;
import io.github.firndb.internal.http.ClusterIdentity.Shown;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Asks all given addresses for their cluster and its history: at first, and then every few seconds.
 *
 * <p>Calls start the surveys, so an idle client makes none. A call waits long only if the choice
 * may change.
 */
final class Surveys {
  static final long LIMIT_NANOS = 2 * Nanos.SECOND; // for an address to answer
  private static final long INTERVAL_NANOS = 5 * Nanos.SECOND;
  private static final long FIRST_GRACE_NANOS = Nanos.SECOND / 2; // once one address has answered
  private static final long GRACE_NANOS = Nanos.SECOND / 10; // in later surveys

  private final List<String> given;
  private final ClusterIdentity identity;
  private final Nodes nodes;
  private final Set<String> slow = ConcurrentHashMap.newKeySet(); // they last missed the grace
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> running =
      new AtomicReference<>();
  private final Lineage lineage = new Lineage();

  private volatile long dueAt = System.nanoTime();
  private volatile boolean doubt; // a given address has shown news since the last decision
  private volatile boolean mismatch; // one has shown another history
  private volatile boolean wasRefused; // the last survey's token, which may be another user's

  Surveys(Settings settings, ClusterIdentity identity, Nodes nodes) {
    this.given = settings.addresses();
    this.identity = identity;
    this.nodes = nodes;
  }

  @Nullable Store store() {
    return Store.of(identity.id(), lineage.own());
  }

  /** Returns why changes are refused. */
  @Nullable String conflict() {
    return lineage.conflict();
  }

  void makeDue() {
    dueAt = System.nanoTime();
  }

  /** Throws if a given address shows another history. A client without one adopts this. */
  void admit(String history) {
    lineage.adopt(history);
    if (!history.equals(lineage.own())) {
      mismatch = true;
      note(history);
      throw new UnavailableException(lineage.refusal(history));
    }
  }

  /** Notes that a node of the cluster has refused a request for the client's history. */
  void noteRefusal(String url) {
    if (given.contains(url)) {
      doubt = true;
    }
  }

  /** A client that uses its only address makes no survey, while that shows its history. */
  boolean isDue() {
    boolean hasOthers = given.size() > 1 || !given.contains(nodes.current());
    boolean isNeeded = hasOthers || mismatch || lineage.conflict() != null;
    return doubt || (isNeeded && Nanos.until(dueAt) <= 0);
  }

  /** Only one caller makes a survey. The others wait for it if they have no history to trust. */
  void runIfDue(Session session, Probe probe) {
    while (isDue()) {
      var ended = new CompletableFuture<Boolean>();
      CompletableFuture<Boolean> other = running.compareAndExchange(null, ended);
      if (other == null) {
        try {
          run(session, probe);
          return;
        } finally {
          running.set(null);
          ended.complete(true);
        }
      }
      if (!doubt && lineage.own() != null) {
        return;
      }
      session.cancellation.await(other, Nanos.FOREVER);
      if (!doubt && !wasRefused) {
        return;
      }
    }
  }

  private void run(Session session, Probe probe) {
    String own = lineage.own();
    final boolean wasUnknown = identity.id() == null;
    Map<String, Shown> answers = askGiven(session, probe, own == null);
    identity.choose(answers);
    wasRefused = answers.values().stream().anyMatch(answer -> answer.status() == 401);
    if (wasUnknown && identity.id() != null && wasRefused) {
      run(session, probe); // now it can name the cluster
      return;
    }
    Map<String, String> shown = histories(answers);
    if (own != null && !shown.isEmpty() && !shown.containsValue(own)) {
      findOwn(session, probe, own).forEach(member -> shown.put(member, own));
    }
    final String warning = lineage.decide(given, shown);
    if (!Objects.equals(own, lineage.own())) {
      Lineage.showing(shown, lineage.own()).stream().findFirst().ifPresent(nodes::moveTo);
    }
    if (own != null || answers.values().stream().anyMatch(Shown::isAccepted)) {
      dueAt = System.nanoTime() + INTERVAL_NANOS;
    }
    mismatch = false;
    doubt = false;
    if (warning != null) {
      session.warn(new Warning("other_history", warning));
    }
  }

  private Map<String, Shown> askGiven(Session session, Probe probe, boolean isFirst) {
    Set<String> skipped = isFirst ? Set.of() : Set.copyOf(slow);
    var poll = new Poll(given, url -> ask(probe, url), session.cancellation);
    if (isFirst) {
      poll.awaitOne();
    }
    poll.await(isFirst ? FIRST_GRACE_NANOS : GRACE_NANOS, skipped);
    if (doubt || needsAll(poll.answers(), isFirst)) {
      poll.awaitAll();
    }
    return poll.answers();
  }

  private boolean needsAll(Map<String, Shown> answers, boolean isFirst) {
    if (isFirst) {
      var histories = answers.values().stream().map(Shown::history).filter(Objects::nonNull);
      return histories.distinct().count() > 1;
    }
    Map<String, String> shown = histories(answers);
    boolean isContested = mismatch || lineage.conflict() != null;
    return shown.isEmpty() ? isContested : !lineage.isSettled(shown);
  }

  private Shown ask(Probe probe, String url) {
    long began = System.nanoTime();
    slow.add(url);
    Shown answer = probe.ask(url, true, null);
    if (answer.status() == 401 && identity.id() != null) {
      // A restored node may not know the token. It shows its history to those who name its cluster.
      answer = probe.ask(url, false, Store.of(identity.id(), null));
    }
    if (Nanos.since(began) < GRACE_NANOS) {
      slow.remove(url);
    }
    if (lineage.own() != null) { // the answer may come too late for its survey
      histories(Map.of(url, answer)).values().forEach(this::note);
    }
    return answer;
  }

  private void note(String history) {
    if (lineage.isNews(history)) {
      doubt = true;
    }
  }

  private Map<String, String> histories(Map<String, Shown> answers) {
    var shown = new LinkedHashMap<String, String>();
    answers.forEach(
        (url, answer) -> {
          if (answer.history() != null && Objects.equals(answer.id(), identity.id())) {
            shown.put(url, answer.history());
          }
        });
    return shown;
  }

  /**
   * Asks the members before the client leaves its history. A discovered address gets no token here.
   * A store with users then only confirms the ids that are named.
   */
  private List<String> findOwn(Session session, Probe probe, String own) {
    List<String> members = nodes.all().stream().filter(url -> !given.contains(url)).toList();
    Store store = Store.of(identity.id(), own);
    var poll = new Poll(members, url -> probe.ask(url, false, store), session.cancellation);
    poll.awaitAll();
    return Lineage.showing(histories(poll.answers()), own);
  }
}

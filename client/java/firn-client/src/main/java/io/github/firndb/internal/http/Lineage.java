package io.github.firndb.internal.http;

import static java.util.stream.Collectors.joining;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses among the histories of one cluster. A restore begins a new history under the same cluster
 * id, and the old nodes may still run.
 *
 * <p>docs/internals/formats/history.md has the rules, and scenarios/vectors/histories.json the
 * cases for all clients. {@code shown} always maps addresses to their histories, in the order of
 * the addresses. One that is down shows nothing.
 */
final class Lineage {
  // Written under this object's lock.
  private volatile @Nullable String own;
  private volatile @Nullable String conflict;
  private final Set<String> seen = new HashSet<>();
  private final Set<Set<String>> warned = new HashSet<>(); // other histories, since own was chosen

  /** Returns the history in use. */
  @Nullable String own() {
    return own;
  }

  /** Returns why changes are refused. */
  @Nullable String conflict() {
    return conflict;
  }

  /** Takes this history, unless one is in use. */
  synchronized void adopt(String history) {
    if (own == null) {
      own = history;
      seen.add(history);
    }
  }

  /** Returns whether an address that shows this history may change the choice by itself. */
  synchronized boolean isNews(String history) {
    boolean isExplained = seen.contains(history) && (conflict != null || isReplaced(history));
    return !history.equals(own) && !isExplained;
  }

  /** Returns whether these answers allow a decision without those that are still missing. */
  synchronized boolean isSettled(Map<String, String> shown) {
    return conflict == null
        && shown.containsValue(own)
        && shown.values().stream().noneMatch(this::isNews);
  }

  /** Chooses after a survey, and returns a warning if one is due. */
  synchronized @Nullable String decide(List<String> given, Map<String, String> shown) {
    if (shown.isEmpty()) {
      return null;
    }
    String before = own;
    String first = shown.values().iterator().next();
    final boolean returns = !first.equals(before) && seen.contains(first);
    var others = new HashSet<>(shown.values());
    if (others.size() == 1 && shown.keySet().containsAll(given)) {
      seen.removeIf(later -> descends(later, first)); // the restore was undone
    }
    seen.addAll(others);
    List<String> votes = shown.values().stream().filter(history -> !isReplaced(history)).toList();
    if (!votes.isEmpty() && votes.stream().noneMatch(history -> history.equals(before))) {
      own = ClusterIdentity.mostFrequent(votes);
      warned.clear();
    }
    String places = describe(shown);
    conflict = Set.copyOf(votes).size() > 1 ? conflictAt(places) : null;
    others.remove(own);
    if (others.isEmpty()) {
      return returns
          ? "history " + before + " no longer answers, so the client switches to " + places
          : null;
    }
    if (!warned.add(others)) {
      return null;
    }
    return conflict != null ? conflict : replacedAt(places, !votes.isEmpty());
  }

  /** Says why a node of another history is not used. */
  synchronized String refusal(String history) {
    String text = "it has history " + history + ", and the client uses history " + own;
    return isReplaced(history)
        ? text
            + "; a restore or recovery has replaced the node's history. Start the restored nodes,"
            + " or restart the client to go back"
        : text;
  }

  private String conflictAt(String places) {
    return "two histories of the cluster answer, and neither is known to descend from the other: "
        + places
        + ". The client refuses changes, and reads from history "
        + own
        + ". Stop the nodes of the history that must not continue";
  }

  private String replacedAt(String places, boolean ownAnswers) {
    return ownAnswers
        ? "two histories of the cluster answer: "
            + places
            + ". The client uses history "
            + own
            + ", because a restore or recovery has replaced the other. Stop the other's nodes,"
            + " since they may still take appends"
        : "only nodes from before a restore or recovery answer: "
            + places
            + ". The client waits for history "
            + own
            + ". Start its nodes, or restart the client to go back";
  }

  private boolean isReplaced(String history) {
    return seen.stream().anyMatch(later -> descends(later, history));
  }

  /** An id names its three nearest ancestors; see docs/internals/formats/history.md. */
  private static boolean descends(String history, String ancestor) {
    return names(history, ancestor) && !names(ancestor, history);
  }

  private static boolean names(String history, String ancestor) {
    String digits = history.replace("-", "");
    return IntStream.of(14, 20, 26).anyMatch(at -> digits.regionMatches(at, ancestor, 0, 6));
  }

  private static String describe(Map<String, String> shown) {
    return shown.values().stream()
        .distinct()
        .map(history -> "history " + history + " at " + String.join(", ", showing(shown, history)))
        .collect(joining("; "));
  }

  static List<String> showing(Map<String, String> shown, @Nullable String history) {
    return shown.entrySet().stream()
        .filter(entry -> entry.getValue().equals(history))
        .map(Map.Entry::getKey)
        .toList();
  }
}

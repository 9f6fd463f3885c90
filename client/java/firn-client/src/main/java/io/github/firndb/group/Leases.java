package io.github.firndb.group;

import io.github.firndb.Warning;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.StaleException;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The requests with which a worker's slots take, check, renew and settle deliveries. */
final class Leases {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");

  // A stop waits for the poll, because cutting it could lose a delivery until its lease expires.
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TAKE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PREFETCH_PAUSE = Duration.ofMinutes(1);

  private final Session session;
  private final String group;
  private final String path;
  private final Call take;
  private volatile long prefetchesFrom = System.nanoTime();
  private volatile Duration lease = Duration.ZERO;
  private final AtomicBoolean hasWarnedOfNotNow = new AtomicBoolean();

  Leases(Session session, String group) {
    this.session = session;
    this.group = group;
    this.path = Groups.path(group);
    this.take =
        Call.post(path + "/take")
            .param("wait", Params.duration(POLL))
            .param("base64", true)
            .waits(POLL)
            .timeout(TAKE_TIMEOUT);
  }

  /** Takes one delivery, and prefetches others if the node can. */
  Taken take(int count) {
    if (count > 1 && System.nanoTime() - prefetchesFrom >= 0) {
      try {
        return take(take.param("limit", 1).param("prefetch", count - 1));
      } catch (InvalidException olderNode) {
        // For Firn 0.5: it refuses the parameter prefetch.
        prefetchesFrom = System.nanoTime() + PREFETCH_PAUSE.toNanos();
      }
    }
    return take(take);
  }

  private Taken take(Call call) {
    long asked = System.nanoTime();
    Json response = session.call(call);
    List<Json> deliveries = response.get("deliveries").asList();
    if (!deliveries.isEmpty()) {
      lease = Taken.leaseOf(response);
    }
    return new Taken(deliveries, lease, asked, System.nanoTime());
  }

  /** Returns the tokens whose deliveries may still start. */
  Set<String> due(List<String> tokens, Duration timeout) {
    Json body = Json.object().put("tokens", tokens).build();
    Json response = session.call(Call.post(path + "/due").body(body).timeout(timeout));
    return response.get("due").asList().stream().map(Json::asString).collect(Collectors.toSet());
  }

  /** Returns the length of the new lease. */
  Duration extend(String token, Duration timeout) {
    Json body = Json.object().put("tokens", List.of(token)).build();
    return Taken.leaseOf(session.call(Call.post(path + "/extend").body(body).timeout(timeout)));
  }

  void answer(List<Answer> answers, Duration timeout, BooleanSupplier isStopping) {
    List<Answer> later = answers.stream().filter(answer -> answer.outcome().isNotNow()).toList();
    send(answers.stream().filter(answer -> !answer.outcome().isNotNow()).toList(), timeout);
    try {
      send(later, timeout);
    } catch (InvalidException olderNode) {
      // For Firn 0.5: it refuses the outcome not-now. To wait and release spends no attempt either.
      waitWith(later, isStopping);
      send(later.stream().map(each -> new Answer(each.token(), Outcome.RELEASE)).toList(), timeout);
    }
  }

  private void waitWith(List<Answer> later, BooleanSupplier isStopping) {
    if (!hasWarnedOfNotNow.getAndSet(true)) {
      session.warn(
          new Warning(
              "not_now_unsupported",
              "the node does not know NotNowException, so handlers wait with such events, and may"
                  + " get them again early; upgrade the node"));
    }
    long delay = later.stream().mapToLong(each -> each.outcome().delay().toNanos()).max().orElse(0);
    long wait = Math.min(delay > 0 ? delay : POLL.toNanos(), lease.toNanos() / 3);
    long end = System.nanoTime() + wait;
    while (end - System.nanoTime() > 0 && !isStopping.getAsBoolean()) {
      session.sleep(Duration.ofMillis(10));
    }
  }

  private void send(List<Answer> answers, Duration timeout) {
    for (Json body : Answer.toBodies(answers)) {
      try {
        session.call(Call.post(path + "/answer").body(body).timeout(timeout));
      } catch (StaleException othersWereAccepted) {
        LOG.log(
            Level.INFO,
            "the group "
                + group
                + " may deliver an event again: "
                + othersWereAccepted.getMessage());
      }
    }
  }
}

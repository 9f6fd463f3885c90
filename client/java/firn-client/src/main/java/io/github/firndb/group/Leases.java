package io.github.firndb.group;

import io.github.firndb.error.StaleException;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The requests with which a worker's slots take, check, renew and settle deliveries. */
final class Leases {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");

  // A stop waits for the poll, because cutting it could lose a delivery until its lease expires.
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TAKE_TIMEOUT = Duration.ofSeconds(3);

  private final Session session;
  private final String group;
  private final String path;
  private final Call take;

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

  /** Takes one delivery, and prefetches the others. */
  Taken take(int count) {
    Call call = count > 1 ? take.param("limit", 1).param("prefetch", count - 1) : take;
    long asked = System.nanoTime();
    Json response = session.call(call);
    List<Json> deliveries = response.get("deliveries").asList();
    Duration lease = deliveries.isEmpty() ? Duration.ZERO : Taken.leaseOf(response);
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

  void answer(List<Answer> answers, Duration timeout) {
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

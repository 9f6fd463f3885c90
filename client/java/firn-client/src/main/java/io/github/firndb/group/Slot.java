package io.github.firndb.group;

import io.github.firndb.Payload;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.Retry;
import io.github.firndb.error.StaleException;
import io.github.firndb.internal.Events;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Takes, renews and settles one delivery at a time, so that none waits while its lease runs. */
final class Slot {
  private static final System.Logger LOG = System.getLogger("io.github.firndb");

  // A stop waits for the poll, because cutting it could lose a delivery until its lease expires.
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration TAKE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Session session;
  private final Worker worker;
  private final HandlerPool<?> handlers;
  private final String path;

  Slot(Session session, Worker worker, HandlerPool<?> handlers) {
    this.session = session;
    this.worker = worker;
    this.handlers = handlers;
    this.path = Groups.path(worker.group());
  }

  void run() throws InterruptedException {
    Call take =
        Call.post(path + "/take")
            .param("wait", Params.duration(POLL))
            .param("base64", true)
            .waits(POLL)
            .timeout(TAKE_TIMEOUT);
    while (!worker.isStopping()) {
      Json taken;
      try {
        taken = session.call(take);
      } catch (FirnException e) {
        tolerate(e, "take a delivery");
        session.sleep(PAUSE);
        continue;
      }
      for (Json item : taken.get("deliveries").asList()) {
        String token = item.get("token").asString();
        settle(
            token,
            worker.isStopping()
                ? Outcome.RELEASE
                : handle(parse(item), token, renewalInterval(taken)));
      }
    }
  }

  private Outcome handle(Delivery<Payload> delivery, String token, Duration firstInterval)
      throws InterruptedException {
    Future<Outcome> outcome = handlers.start(delivery);
    try {
      Duration interval = firstInterval;
      long since = System.nanoTime();
      while (interval != null) {
        try {
          return outcome.get(since + interval.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException stillRunning) {
          since = System.nanoTime();
          interval = renew(token, interval);
        }
      }
      return outcome.get();
    } catch (ExecutionException e) { // The pool has failed, not the handler.
      worker.fail(Objects.requireNonNullElse(e.getCause(), e));
      return Outcome.RELEASE;
    }
  }

  /** Returns the time between renewals, or null if the lease cannot be renewed. */
  private @Nullable Duration renew(String token, Duration interval) {
    Json body = Json.object().put("tokens", List.of(token)).build();
    try {
      return renewalInterval(
          session.call(Call.post(path + "/extend").body(body).timeout(interval)));
    } catch (StaleException e) {
      return null;
    } catch (RuntimeException e) {
      if (e instanceof FirnException failure && failure.retry() != Retry.NO) {
        tolerate(failure, "renew a lease");
        return interval;
      }
      worker.fail(e); // Throwing would end the worker while its handler is running.
      return null;
    }
  }

  private void settle(String token, Outcome outcome) {
    Json body = Json.object().put("answers", List.of(outcome.toJson(token))).build();
    try {
      session.call(Call.post(path + "/answer").body(body));
    } catch (StaleException e) {
      LOG.log(
          Level.INFO,
          "the group " + worker.group() + " may deliver an event again: " + e.getMessage());
    } catch (FirnException e) {
      tolerate(e, "settle a delivery");
    }
  }

  /** Logs a failure that may pass, and throws any other. */
  private void tolerate(FirnException failure, String action) {
    if (failure.retry() == Retry.NO) {
      throw failure;
    }
    LOG.log(
        Level.WARNING,
        "could not " + action + " of the group " + worker.group() + ": " + failure.getMessage());
  }

  private static Duration renewalInterval(Json response) {
    return Duration.ofNanos(
        response.get("lease_seconds").asDecimal().movePointRight(9).longValue() / 3);
  }

  private static Delivery<Payload> parse(Json item) {
    return new Delivery<>(
        Events.parse(item.get("event")),
        item.get("attempt").asInt(),
        item.get("replay").asBoolean(),
        item.get("last_attempt").asBoolean());
  }
}

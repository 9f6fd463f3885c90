package io.github.firndb.scenarios;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.group.Group;
import io.github.firndb.group.Handler;
import io.github.firndb.group.ParkException;
import io.github.firndb.group.Redelivery;
import io.github.firndb.group.RetryAfterException;
import io.github.firndb.group.WorkOptions;
import io.github.firndb.group.Worker;
import io.github.firndb.json.Json;
import io.github.firndb.read.Checkpoint;
import io.github.firndb.read.Follow;
import io.github.firndb.read.Subscription;
import io.github.firndb.read.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The steps of subscriptions and consumer groups. */
final class ConsumerSteps {
  private ConsumerSteps() {}

  static Object follow(Firn firn, Arguments in) {
    Follow<Payload> follow = firn.follow(in.selection());
    follow =
        in.has("checkpoint") ? follow.checkpoint(Checkpoint.parse(in.text("checkpoint"))) : follow;
    follow = in.flag("erasures") ? follow.erasures() : follow;
    follow = in.flag("accept_missed") ? follow.acceptMissed() : follow;
    int count = in.number("count", 0);
    List<Object> seen = new ArrayList<>();
    List<Position> positions = new ArrayList<>();
    try (Subscription<Payload> updates = follow.open()) {
      for (Update<Payload> update : updates) {
        if (update instanceof Update.Received<Payload> received) {
          seen.add(received.event().type());
          positions.add(received.event().position());
        } else if (update instanceof Update.StreamChanged<Payload> changed) {
          seen.add(changed.change());
          positions.add(changed.position());
        } else if (update instanceof Update.Erased<Payload> erased) {
          seen.add("erasure " + requireNonNullElse(erased.subject(), erased.stream()));
          positions.add(erased.position());
        } else if (update instanceof Update.Progress<Payload> progress
            && progress.caughtUp()
            && seen.size() >= count) {
          assertThat(positions).isSorted().doesNotHaveDuplicates();
          return Map.of("seen", seen, "checkpoint", progress.checkpoint().token());
        }
      }
    }
    throw new AssertionError("the subscription ended after " + seen);
  }

  static Object group(Firn firn, Arguments in) {
    Group group = Group.named(in.text("name")).category(in.text("category"));
    group = in.has("lease") ? group.lease(in.duration("lease")) : group;
    group = in.has("retry_min") ? group.retryMin(in.duration("retry_min")) : group;
    group = in.has("retry_max") ? group.retryMax(in.duration("retry_max")) : group;
    group = in.has("max_attempts") ? group.maxAttempts(in.number("max_attempts")) : group;
    group = in.has("bypass_types") ? group.bypassTypes(in.texts("bypass_types")) : group;
    group = in.has("erasures") ? group.erasures(in.flag("erasures")) : group;
    firn.groups().declare(group);
    return Json.NULL;
  }

  static Object work(Firn firn, Arguments in) {
    String group = in.text("group");
    int count = in.number("count");
    Map<Position, Event<Payload>> handled = Collections.synchronizedMap(new LinkedHashMap<>());
    Set<Position> finished = ConcurrentHashMap.newKeySet();
    Handler<Payload> handler =
        delivery -> {
          Event<Payload> event = delivery.event();
          Arguments data = dataOf(event);
          if (delivery.attempt() <= data.number("fail", 0)) {
            throw new IllegalStateException("as the scenario says");
          }
          Thread.sleep(data.number("sleep_ms", 0));
          finished.add(event.position());
          if (data.flag("park")) {
            throw new ParkException("as the scenario says");
          }
          handled.putIfAbsent(event.position(), event);
        };
    workUntil(
        () -> finished.size() >= count,
        firn,
        group,
        Payload.class,
        in.number("concurrency"),
        handler);
    for (List<Event<Payload>> ofStream :
        handled.values().stream().collect(Collectors.groupingBy(Event::stream)).values()) {
      assertThat(ofStream).extracting(Event::revision).isSorted();
    }
    long parked =
        finished.size() == handled.size()
            ? 0
            : firn.groups().waitFor(group, Collections.max(finished));
    return Map.of("handled", handled.size(), "parked", parked);
  }

  static Object deliveries(Firn firn, Arguments in) {
    int count = in.number("count");
    List<Json> seen = new CopyOnWriteArrayList<>();
    Handler<Payload> handler =
        delivery -> {
          Event<Payload> event = delivery.event();
          seen.add(
              Json.object()
                  .put("stream", event.stream())
                  .put("type", event.type())
                  .put("attempt", delivery.attempt())
                  .put("last_attempt", delivery.lastAttempt())
                  .put("replay", delivery.replay())
                  .build());
          Arguments data = dataOf(event);
          if (data.has("delay_ms")) {
            throw new RetryAfterException(Duration.ofMillis(data.get("delay_ms").asLong()), "busy");
          }
          if (data.flag("park") && !delivery.replay()) {
            throw new ParkException("broken");
          }
        };
    workUntil(() -> seen.size() >= count, firn, in.text("group"), Payload.class, 1, handler);
    return seen.stream()
        .sorted(Comparator.comparing(each -> each.get("stream").asString()))
        .toList();
  }

  static Object idle(Firn firn, Arguments in) {
    return firn.groups().waitUntilIdle(Duration.ofMillis(in.number("wait_ms")), in.texts("groups"));
  }

  static Object outstanding(Firn firn, Arguments in) {
    String stream = in.text("stream");
    return in.has("count")
        ? firn.groups().outstanding(stream, new Revision(in.number("from", 0)), in.number("count"))
        : firn.groups().outstanding(stream);
  }

  static Object redeliver(Firn firn, Arguments step) {
    Arguments in = step.object("select");
    Redelivery events = Redelivery.select();
    events =
        in.has("ids") ? events.ids(in.list("ids").stream().map(Json::asUuid).toList()) : events;
    events = in.has("streams") ? events.streams(in.texts("streams")) : events;
    events = in.has("types") ? events.types(in.texts("types")) : events;
    events = in.has("from") ? events.from(in.point("from")) : events;
    events = in.has("to") ? events.to(in.point("to")) : events;
    events = in.has("where") ? events.where(in.text("where")) : events;
    events = in.has("through") ? events.through(in.position("through")) : events;
    String group = step.text("group");
    return step.flag("dry_run")
        ? firn.groups().redeliverDryRun(group, events)
        : firn.groups().redeliver(group, events);
  }

  /** Stops the worker from within the last handler, so that it takes no further event. */
  static <E> void workUntil(
      BooleanSupplier isDone,
      Firn firn,
      String group,
      Class<E> events,
      int concurrency,
      Handler<E> handler) {
    CompletableFuture<Worker> started = new CompletableFuture<>();
    Handler<E> stopping =
        delivery -> {
          try {
            handler.handle(delivery);
          } finally {
            if (isDone.getAsBoolean()) {
              started.join().stop();
            }
          }
        };
    try (Worker worker =
        firn.groups()
            .work(group, events, WorkOptions.defaults().concurrency(concurrency), stopping)) {
      started.complete(worker);
      assertThat(worker.termination()).succeedsWithin(Player.PATIENCE);
    }
  }

  private static Arguments dataOf(Event<Payload> event) {
    Json data = event.data().json();
    return new Arguments(data.isNull() ? Json.object().build() : data);
  }
}

package io.github.firndb.scenarios;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.codec.EventType;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.error.DecodeException;
import io.github.firndb.read.Read;
import io.github.firndb.read.Subscription;
import io.github.firndb.read.Update;
import io.github.firndb.schedule.Due;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** One {@code typed} step. */
final class TypedStep<E extends TypedStep.Credited> {
  sealed interface Credited {
    String describe();
  }

  @EventType("Credited")
  record CreditedV1(int amount) implements Credited {
    @Override
    public String describe() {
      return "amount " + amount;
    }
  }

  @EventType(value = "Credited", schema = 2)
  record CreditedV2(int cents) implements Credited {
    @Override
    public String describe() {
      return "cents " + cents;
    }
  }

  private final Firn firn;
  private final Arguments in;
  private final Class<E> events;
  private final List<String> seen = new CopyOnWriteArrayList<>();

  private TypedStep(Firn firn, Arguments in, Class<E> events) {
    this.firn = firn;
    this.in = in;
    this.events = events;
  }

  static Object run(Firn firn, Arguments in) {
    Class<? extends Credited> events =
        switch (in.get("versions").toString()) {
          case "[1]" -> CreditedV1.class;
          case "[2]" -> CreditedV2.class;
          case "[1,2]", "[2,1]" -> Credited.class;
          default -> throw in.unknown("versions");
        };
    try {
      return new TypedStep<>(firn, in, events).call();
    } catch (DecodeException e) {
      return Map.of("undecoded", Results.of(e.revision()));
    }
  }

  private Object call() {
    boolean repeated = false;
    switch (in.text("call")) {
      case "append" -> repeated = firn.append(in.commandId("command_id"), newEvent()).repeated();
      case "decide" -> repeated = decide().repeated();
      case "schedule" ->
          firn.append(SetSchedule.of(in.text("key"), Due.in(Duration.ofHours(1)), newEvent()));
      case "read" -> read();
      case "follow" -> follow();
      case "work" -> work();
      default -> throw in.unknown("call");
    }
    return Map.of("seen", seen, "repeated", repeated);
  }

  private NewEvent newEvent() {
    Credited data =
        switch (in.number("write")) {
          case 1 -> new CreditedV1(in.number("value"));
          case 2 -> new CreditedV2(in.number("value"));
          default -> throw in.unknown("write");
        };
    return NewEvent.of(in.text("stream"), data);
  }

  private Appended decide() {
    NewEvent written = newEvent();
    Decider<Integer, E> decider =
        Decider.of(
            events,
            () -> 0,
            (state, event) -> {
              see(event);
              return state;
            });
    return firn.decide(
        Command.on(written.stream()).id(in.text("command_id")), decider, state -> List.of(written));
  }

  private void read() {
    Read<E> read = firn.read(in.text("stream")).as(events);
    (in.flag("raw") ? read.raw() : read).forEach(this::see);
  }

  private void follow() {
    try (Subscription<E> updates = firn.follow(in.selection()).as(events).open()) {
      for (Update<E> update : updates) {
        if (update instanceof Update.Received<E> received) {
          see(received.event());
        } else if (update instanceof Update.Progress<E> progress && progress.caughtUp()) {
          return;
        }
      }
    }
  }

  private void work() {
    int count = in.number("count");
    ConsumerSteps.workUntil(
        () -> seen.size() >= count,
        firn,
        in.text("group"),
        events,
        1,
        delivery -> see(delivery.event()));
  }

  private void see(Event<E> event) {
    seen.add(event.data().describe());
  }
}

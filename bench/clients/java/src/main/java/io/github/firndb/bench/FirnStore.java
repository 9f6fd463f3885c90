package io.github.firndb.bench;

import io.github.firndb.Event;
import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.group.Worker;
import io.github.firndb.read.Update;
import io.github.firndb.sql.Row;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The workloads with the Java client and its defaults. */
final class FirnStore implements Store {
  private static final Decider<Long, Placed> SUM =
      Decider.of(Placed.class, () -> 0L, (sum, event) -> sum + event.data().quantity());

  private final Firn firn;

  FirnStore(Firn firn) {
    this.firn = firn;
  }

  @Override
  public void append(String stream, int revision, boolean concurrent) {
    Expect expect = revision == 0 ? Expect.NONE : new Revision(revision - 1);
    firn.append(NewEvent.of(stream, Placed.in(stream)).expect(expect));
  }

  @Override
  public void load(String stream, Tally tally) {
    for (Event<Placed> event : firn.read(stream).as(Placed.class)) {
      tally.add(event.data().quantity());
    }
  }

  @Override
  public long decide(String stream) {
    var loaded = new AtomicLong();
    firn.decide(
        Command.on(stream),
        SUM,
        sum -> {
          loaded.set(sum);
          return List.of(NewEvent.of(stream, Placed.in(stream)));
        });
    return loaded.get();
  }

  @Override
  public void catchUp(String category, int count, Tally tally) {
    try (var updates = firn.follow(Selection.category(category)).as(Placed.class).open()) {
      for (Update<Placed> update : updates) {
        if (update instanceof Update.Received<Placed> received) {
          tally.add(received.event().data().quantity());
          if (tally.items == count) {
            return;
          }
        }
      }
    }
  }

  @Override
  public void consume(String group, int count, Tally tally) {
    var started = new CompletableFuture<Worker>();
    Worker worker =
        firn.groups()
            .work(
                group,
                Placed.class,
                delivery -> {
                  tally.add(delivery.event().data().quantity());
                  if (tally.items == count) {
                    started.join().stop();
                  }
                });
    started.complete(worker);
    worker.termination().join();
  }

  @Override
  public void query(String key, Tally tally) {
    for (Row row : firn.sql("SELECT quantity, status FROM orders WHERE _key = ?", key).rows()) {
      tally.add(row.getLong("quantity"));
    }
  }
}

package io.github.firndb.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.codec.EventType;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.decide.Decision;
import io.github.firndb.group.Group;
import io.github.firndb.group.Handler;
import io.github.firndb.group.Worker;
import io.github.firndb.read.Update;
import io.github.firndb.schedule.Due;
import io.github.firndb.sql.Row;
import io.github.firndb.testing.FirnExtension;
import io.github.firndb.testing.FirnServer;
import io.github.firndb.testing.Given;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The client's examples in docs/guides/java.md. */
class GuideTest {
  sealed interface OrderEvent {}

  record Placed(BigDecimal total, @Nullable String coupon) implements OrderEvent {}

  record Paid() implements OrderEvent {}

  @EventType("PaymentLate")
  record Late() implements OrderEvent {}

  @RegisterExtension
  final FirnExtension store = new FirnExtension(FirnServer.options().testClock());

  @Test
  void unpaidOrderBecomesLate(Firn firn) {
    placeOrder(firn);
    store.server().advance(Duration.ofDays(15));
    assertThat(firn.read("order-1")).map(Event::type).containsExactly("Placed", "PaymentLate");
  }

  @Test
  void tour() {
    String url = store.url();
    try (Firn firn = Firn.create(url)) {
      firn.append(NewEvent.of("customer-7", "Joined"));
    }
    Firn firn = store.client();
    Appended placed = placeOrder(firn);

    List<Event<OrderEvent>> events = firn.read("order-1").as(OrderEvent.class).toList();
    Event<OrderEvent> last = events.get(events.size() - 1);
    firn.append(NewEvent.of("order-1", new Paid()).expect(last.revision()));

    var ofCustomer = firn.read(Selection.query(Query.tags("customer:7"))).at(placed.position());
    assertThat(ofCustomer).map(Event::type).containsExactly("Placed");

    firn.definitions()
        .declareView("orders", "{view: orders, category: order, columns: {total: decimal}}");
    Row order = firn.sql("SELECT total FROM orders WHERE _key = ?", "order-1").rows().single();
    assertThat(order.getBigDecimal("total")).isEqualByComparingTo("100.10");

    decide(firn);
    follow(firn);
    work(firn);
  }

  private static Appended placeOrder(Firn firn) {
    Appended placed =
        firn.append(
            NewEvent.of("order-1", new Placed(new BigDecimal("100.10"), null))
                .expect(Expect.NONE)
                .tags("customer:7"),
            SetSchedule.of(
                "order-1/pay",
                Due.in(Duration.ofDays(14)),
                NewEvent.of("order-1", new Late()).unlessHas(Paid.class)));
    return placed;
  }

  private static void decide(Firn firn) {
    var seatsTaken = Decider.of(() -> 0, (taken, event) -> taken + 1);
    Decision<Integer> book =
        taken -> {
          if (taken >= 1) {
            throw new IllegalStateException("sold out");
          }
          return List.of(NewEvent.of("booking-1", "Booked").tags("show:9"));
        };

    Command command = Command.on(Query.tags("show:9")).id("request-81").input("booking-1");
    firn.decide(command, seatsTaken, book);
    assertThat(firn.decide(command, seatsTaken, book).repeated()).isTrue();

    assertThatThrownBy(() -> firn.decide(command.id("request-82"), seatsTaken, book))
        .hasMessage("sold out");
    Given.events(seatsTaken).when(book).then(NewEvent.of("booking-1", "Booked").tags("show:9"));
  }

  private static void follow(Firn firn) {
    var seen = new ArrayList<OrderEvent>();
    try (var updates = firn.follow(Selection.category("order")).as(OrderEvent.class).open()) {
      for (Update<OrderEvent> update : updates) {
        if (update instanceof Update.Received<OrderEvent> received) {
          seen.add(received.event().data());
        } else if (update instanceof Update.Progress<OrderEvent> progress && progress.caughtUp()) {
          break;
        }
      }
    }
    assertThat(seen).containsExactly(new Placed(new BigDecimal("100.10"), null), new Paid());
  }

  private static void work(Firn firn) {
    firn.groups().declare(Group.named("billing").category("order").query(Query.types(Paid.class)));
    Handler<Paid> bill =
        delivery -> {
          CommandId once = CommandId.of("bill " + delivery.event().id());
          firn.append(once, NewEvent.of("invoice-1", "Billed"));
        };
    try (Worker worker = firn.groups().work("billing", Paid.class, bill)) {
      firn.groups().waitFor(worker.group());
    }
    assertThat(firn.read("invoice-1")).hasSize(1);
  }
}

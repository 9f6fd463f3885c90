package com.example.bank;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.group.Delivery;
import io.github.firndb.group.Group;
import io.github.firndb.spring.FirnWorker;
import java.util.UUID;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;

@Component
class Receipts {
  record ReceiptIssued(UUID booking) {}

  private final Firn firn;

  Receipts(Firn firn) {
    this.firn = firn;
  }

  @Bean
  static Group receiptsGroup() {
    return Group.named("receipts").category("account");
  }

  @FirnWorker(group = "receipts", concurrency = "${bank.receipts.concurrency:4}")
  void issue(Delivery<AccountEvent> delivery) {
    Event<AccountEvent> event = delivery.event();
    firn.append(
        CommandId.of("receipt " + event.id()),
        NewEvent.of("receipts-" + event.stream(), new ReceiptIssued(event.id())));
  }
}

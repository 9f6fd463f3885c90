package com.example.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.bank.AccountEvent.Deposited;
import com.example.bank.AccountEvent.Withdrawn;
import com.example.bank.Receipts.ReceiptIssued;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Selection;
import io.github.firndb.testing.FirnCluster;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;

/** Kills the leader of three nodes while callers move money. */
class FailoverTest {
  private static final int CALLERS = 8;
  private static final int ACCOUNTS = 4;
  private static final int ROUNDS_PER_PHASE = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final BigDecimal DEPOSIT = new BigDecimal("10.10");
  private static final BigDecimal WITHDRAWAL = new BigDecimal("3.03");

  private record Booking(String stream, AccountEvent event) {}

  private final List<Booking> acknowledged = new CopyOnWriteArrayList<>();
  private final CountDownLatch underLoad = new CountDownLatch(CALLERS);
  private volatile boolean leaderKilled;

  @Test
  @Timeout(300)
  void losesAndDoublesNothing() throws Exception {
    try (FirnCluster cluster = FirnCluster.start();
        var service =
            SpringApplication.run(
                BankApplication.class,
                "--server.port=0",
                "--firn.url=" + String.join(",", cluster.urls()))) {
      var bank =
          new BankClient(
              service.getEnvironment().getRequiredProperty("local.server.port", int.class));

      killLeaderUnderLoad(cluster, bank);

      checkStore(cluster.client());
      checkBalances(bank);
      await().atMost(PATIENCE).until(bank::firnHealth, "UP"::equals);

      cluster.killLeader(); // One node of three is no quorum.
      assertThat(bank.firnHealth()).isEqualTo("DOWN");
    }
  }

  private void killLeaderUnderLoad(FirnCluster cluster, BankClient bank) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    try {
      final List<Future<Void>> callers =
          IntStream.range(0, CALLERS).mapToObj(n -> threads.submit(caller(bank, n))).toList();
      underLoad.await();
      final int before = acknowledged.size();
      cluster.killLeader();
      final int untilKilled = acknowledged.size();
      leaderKilled = true;
      for (Future<Void> caller : callers) {
        caller.get();
      }
      int perPhase = 2 * CALLERS * ROUNDS_PER_PHASE;
      assertThat(before).as("acknowledged before the kill").isGreaterThanOrEqualTo(perPhase);
      assertThat(acknowledged.size() - untilKilled)
          .as("acknowledged after the kill")
          .isGreaterThanOrEqualTo(perPhase);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns a caller that never pauses, and shares its account with another one. */
  private Callable<Void> caller(BankClient bank, int number) {
    int account = number % ACCOUNTS;
    return () -> {
      try {
        moveMoney(bank, account, ROUNDS_PER_PHASE);
      } finally {
        underLoad.countDown();
      }
      while (!leaderKilled) {
        moveMoney(bank, account, 1);
      }
      moveMoney(bank, account, ROUNDS_PER_PHASE);
      return null;
    };
  }

  private void moveMoney(BankClient bank, int account, int rounds) throws Exception {
    for (int round = 0; round < rounds; round++) {
      var deposit = new Deposited(UUID.randomUUID().toString(), DEPOSIT);
      post(bank, account + "/deposits", deposit.reference(), DEPOSIT);
      acknowledged.add(new Booking("account-" + account, deposit));

      var withdrawal = new Withdrawn(UUID.randomUUID().toString(), WITHDRAWAL);
      post(bank, account + "/withdrawals", withdrawal.reference(), WITHDRAWAL);
      acknowledged.add(new Booking("account-" + account, withdrawal));
    }
  }

  private static void post(BankClient bank, String path, String key, BigDecimal amount)
      throws Exception {
    int status;
    do {
      status = bank.post("/accounts/" + path, key, amount.toString());
    } while (status == 503);
    assertThat(status).isEqualTo(200);
  }

  private void checkStore(Firn firn) {
    var stored = firn.read(Selection.category("account")).as(AccountEvent.class).toList();
    assertThat(stored)
        .map(event -> new Booking(event.stream(), event.data()))
        .containsExactlyInAnyOrderElementsOf(acknowledged);

    assertThat(firn.groups().waitFor("receipts")).as("parked events").isZero();
    assertThat(firn.read(Selection.category("receipts")).as(ReceiptIssued.class).toList())
        .map(receipt -> receipt.data().booking())
        .containsExactlyInAnyOrderElementsOf(stored.stream().map(Event::id).toList());
  }

  private void checkBalances(BankClient bank) throws Exception {
    for (int account = 0; account < ACCOUNTS; account++) {
      String stream = "account-" + account;
      long rounds =
          acknowledged.stream().filter(booking -> booking.stream().equals(stream)).count() / 2;
      assertThat(bank.get("/accounts/" + account).get("balance").asDecimal())
          .isEqualTo(DEPOSIT.subtract(WITHDRAWAL).multiply(BigDecimal.valueOf(rounds)));
    }
  }
}

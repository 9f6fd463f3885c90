package com.example.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.group.Groups;
import io.github.firndb.group.Redelivery;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@DirtiesContext // The server ends with this class, so the application must end too.
class BankTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  @DynamicPropertySource
  static void connect(DynamicPropertyRegistry properties) {
    properties.add("firn.url", firn::url);
  }

  private final BankClient bank;

  BankTest(@LocalServerPort int port) {
    bank = new BankClient(port);
  }

  @Test
  void booksRetriesOnce() throws Exception {
    assertThat(bank.post("/accounts/ann/deposits", "key-1", "100.10")).isEqualTo(200);
    assertThat(bank.post("/accounts/ann/deposits", "key-1", "100.10")).isEqualTo(200);

    assertThat(bank.get("/accounts/ann").get("balance").asDecimal()).isEqualTo("100.10");
    firn.client().groups().waitFor("receipts");
    assertThat(firn.client().read("receipts-account-ann").toList()).hasSize(1);
  }

  @Test
  void issuesNoSecondReceiptForRedelivery() throws Exception {
    bank.post("/accounts/joe/deposits", "key-1", "5");
    Groups groups = firn.client().groups();
    groups.waitFor("receipts");

    assertThat(groups.redeliver("receipts", Redelivery.select().streams("account-joe")).count())
        .isOne();
    groups.waitUntilIdle(Duration.ofMinutes(1), "receipts");
    assertThat(firn.client().read("receipts-account-joe").toList()).hasSize(1);
  }

  @Test
  void keepsEveryDigit() throws Exception {
    bank.post("/accounts/bob/deposits", "key-1", "123456789012345678.91");
    bank.post("/accounts/bob/withdrawals", "key-2", "0.01");

    assertThat(bank.get("/accounts/bob").get("balance").asDecimal())
        .isEqualTo("123456789012345678.90");
  }

  @Test
  void mapsErrorsToStatuses() throws Exception {
    assertThat(bank.get("/accounts/eva").get("status").asInt()).isEqualTo(404);
    assertThat(bank.post("/accounts/eva/deposits", "key-1", "10")).isEqualTo(200);

    assertThat(bank.post("/accounts/eva/deposits", "key-1", "11")).isEqualTo(409);
    assertThat(bank.post("/accounts/eva/withdrawals", "key-1", "10")).isEqualTo(409);
    assertThat(bank.post("/accounts/eva/withdrawals", "key-2", "10.01")).isEqualTo(402);
    assertThat(bank.post("/accounts/eva/withdrawals", "key-3", "-1")).isEqualTo(400);
    assertThat(bank.post("/accounts/eva/deposits", "key-4", "0.001")).isEqualTo(400);
    assertThat(bank.post("/accounts/eva/deposits", "key-5", "1e2147483647")).isEqualTo(400);
    assertThat(bank.post("/accounts/eva/deposits", "", "1")).isEqualTo(400);
    assertThat(firn.client().read("account-eva").toList()).hasSize(1);
  }
}

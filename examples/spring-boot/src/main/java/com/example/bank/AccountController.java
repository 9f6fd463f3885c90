package com.example.bank;

import com.example.bank.AccountEvent.Deposited;
import com.example.bank.AccountEvent.Withdrawn;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import jakarta.validation.Valid;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.Digits;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
@RequestMapping("/accounts/{id:\\w{1,34}}")
class AccountController {
  record Money(
      @NotNull @Positive @DecimalMax("1e18") @Digits(integer = 18, fraction = 2)
          BigDecimal amount) {}

  private static final Decider<BigDecimal, AccountEvent> BALANCE =
      Decider.of(
          AccountEvent.class, () -> BigDecimal.ZERO, (sum, event) -> event.data().applyTo(sum));

  private final Firn firn;

  AccountController(Firn firn) {
    this.firn = firn;
  }

  @PostMapping("/deposits")
  void deposit(
      @PathVariable String id,
      @RequestHeader("Idempotency-Key") @NotBlank String key,
      @RequestBody @Valid Money money) {
    book("account-" + id, key, new Deposited(key, money.amount()));
  }

  @PostMapping("/withdrawals")
  void withdraw(
      @PathVariable String id,
      @RequestHeader("Idempotency-Key") @NotBlank String key,
      @RequestBody @Valid Money money) {
    book("account-" + id, key, new Withdrawn(key, money.amount()));
  }

  private void book(String stream, String key, AccountEvent event) {
    // The input is the signed amount, so a withdrawal cannot pass for the retry of a deposit.
    var command = Command.on(stream).id(stream + " " + key).input(event.applyTo(BigDecimal.ZERO));
    firn.decide(
        command,
        BALANCE,
        balance -> {
          if (event.applyTo(balance).signum() < 0) {
            throw new ResponseStatusException(HttpStatus.PAYMENT_REQUIRED, "Insufficient funds.");
          }
          return List.of(NewEvent.of(stream, event));
        });
  }

  @GetMapping
  Map<String, BigDecimal> balance(@PathVariable String id) {
    BigDecimal balance = BigDecimal.ZERO;
    for (Event<AccountEvent> event : firn.read("account-" + id).as(AccountEvent.class)) {
      balance = event.data().applyTo(balance);
    }
    return Map.of("balance", balance);
  }
}

package com.example.bank;

import java.math.BigDecimal;

sealed interface AccountEvent {
  BigDecimal applyTo(BigDecimal balance);

  record Deposited(String reference, BigDecimal amount) implements AccountEvent {
    @Override
    public BigDecimal applyTo(BigDecimal balance) {
      return balance.add(amount);
    }
  }

  record Withdrawn(String reference, BigDecimal amount) implements AccountEvent {
    @Override
    public BigDecimal applyTo(BigDecimal balance) {
      return balance.subtract(amount);
    }
  }
}

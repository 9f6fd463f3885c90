package com.example.bank;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A bank that keeps its accounts in Firn. */
@SpringBootApplication
public class BankApplication {
  /** Starts the service. */
  public static void main(String[] args) {
    SpringApplication.run(BankApplication.class, args);
  }
}

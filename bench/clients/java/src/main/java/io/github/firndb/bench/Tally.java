package io.github.firndb.bench;

/** Counts items and sums their quantities, so that the harness can check the work. */
final class Tally {
  long items;
  long sum;

  void add(long quantity) {
    items++;
    sum += quantity;
  }
}

package io.github.firndb.bench;

/** The event of every workload. */
record Placed(String order, String customer, int quantity, double price, String note) {
  private static final String NOTE = "x".repeat(170);

  static Placed in(String stream) {
    return new Placed(stream, "customer-1", 1, 19.9, NOTE);
  }
}

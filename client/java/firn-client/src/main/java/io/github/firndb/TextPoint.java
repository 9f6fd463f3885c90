package io.github.firndb;

/** A point that the node resolves. */
record TextPoint(String text) implements Point {
  @Override
  public String toString() {
    return text;
  }
}

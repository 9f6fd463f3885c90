package io.github.firndb;

/** The expectations that name no revision. */
enum Existence implements Expect {
  EITHER("any"),
  ABSENT("none"),
  PRESENT("exists");

  private final String text;

  Existence(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}

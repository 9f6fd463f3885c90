package io.github.firndb.internal;

/** Finds the optional libraries. */
public final class Libraries {
  private Libraries() {}

  /** Returns whether a class is present, and lets this module use it even from the class path. */
  public static boolean link(String className) {
    try {
      Class<?> found = Class.forName(className, false, Libraries.class.getClassLoader());
      Libraries.class.getModule().addReads(found.getModule());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }
}

package io.github.firndb.internal.http;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Closes connections whose time is up. A socket's own timeout would not cover writes, would start
 * again with each byte, and would cost several system calls for each read.
 *
 * <p>One daemon thread serves all clients, and only while a connection is open.
 */
final class Watchdog {
  /** Shorter than any request's time limit, so that a request need not wake the thread. */
  private static final long SCAN_NANOS = 250 * Nanos.MILLISECOND;

  private static final Set<Connection> OPEN = ConcurrentHashMap.newKeySet();
  private static boolean running; // guarded by the class's lock

  private Watchdog() {}

  static synchronized void watch(Connection connection) {
    if (!running) {
      Transport.daemons("firn-watchdog").newThread(Watchdog::run).start();
      running = true;
    }
    OPEN.add(connection);
  }

  static void forget(Connection connection) {
    OPEN.remove(connection);
  }

  private static void run() {
    while (isNeeded()) {
      long pause = SCAN_NANOS;
      try {
        for (Connection connection : OPEN) {
          pause = Math.min(pause, connection.closeIfOverdue());
        }
      } catch (OutOfMemoryError passing) {
        // If this thread ended, requests could wait for ever. The next scan tries again.
      }
      Thread.interrupted(); // The flag would end every pause at once.
      LockSupport.parkNanos(pause);
    }
  }

  private static synchronized boolean isNeeded() {
    running = !OPEN.isEmpty();
    return running;
  }
}

package io.github.firndb.internal.http;

import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An HttpClient and its selector thread. An OutOfMemoryError can end that thread for good. */
final class JdkClient {
  final HttpClient http;
  private final @Nullable Thread selector;

  JdkClient(Settings settings) {
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(Duration.ofSeconds(3))
            .proxy(settings.usesProxies() ? new Proxies() : HttpClient.Builder.NO_PROXY);
    if (settings.tls() != null) {
      builder.sslContext(settings.tls());
    }
    if (!settings.usesTls()) {
      // Without TLS, the JDK's tasks only move bytes. Handing them to a pool costs more than they
      // do.
      builder.executor(Runnable::run);
    }
    http = builder.build();
    selector = findSelector(http);
  }

  boolean isDead() {
    return selector != null && !selector.isAlive();
  }

  /** Before Java 21, the garbage collector ends an unreachable client. Its threads are daemons. */
  void shutdown() {
    if (Runtime.version().feature() >= 21) {
      try {
        HttpClient.class.getMethod("shutdown").invoke(http);
      } catch (ReflectiveOperationException e) {
        Transport.LOG.log(Level.DEBUG, "the connections are left to the garbage collector", e);
      }
    }
  }

  /**
   * Java 17 has no API that tells whether a client still works, so this relies on the thread's
   * name. If it is not found, requests on a dead client fail at their time limit.
   */
  private static @Nullable Thread findSelector(HttpClient http) {
    String name =
        String.valueOf(http).replaceFirst(".*\\((\\d+)\\)", "HttpClient-$1-SelectorManager");
    var threads = new Thread[2 * Thread.activeCount() + 16]; // more may start meanwhile
    int count = Thread.enumerate(threads);
    return Arrays.stream(threads, 0, count)
        .filter(thread -> thread.getName().equals(name))
        .findFirst()
        .orElse(null);
  }
}

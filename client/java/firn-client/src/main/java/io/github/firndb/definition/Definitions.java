package io.github.firndb.definition;

import io.github.firndb.error.TimedOutException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Duration;
import java.util.List;

/**
 * Declares definitions, which a program may repeat at each start. Each method takes the source as
 * YAML or JSON, and returns the latest version. A source that any version has had changes nothing.
 *
 * <p>A new source throws {@code InvalidException} unless {@code accept} names each harmful finding
 * and likely mistake of its plan.
 */
public final class Definitions {
  private static final Duration VIEW_WAIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Session session;

  /** Called by {@code Firn.definitions}. */
  public Definitions(Session session) {
    this.session = session;
  }

  /** Declares a fold, which computes the state of a stream. */
  public long declareFold(String name, String source, String... accept) {
    return declare("fold", name, source, accept);
  }

  /** Declares an upcaster, which converts old events as they are read. */
  public long declareUpcaster(String name, String source, String... accept) {
    return declare("upcaster", name, source, accept);
  }

  /** Declares a schema. The source is JSON with type, version, schema and optionally category. */
  public long declareSchema(String name, String source, String... accept) {
    return declare("schema", name, source, accept);
  }

  /** Declares a view, and waits up to a minute until this source or a later one answers queries. */
  public long declareView(String name, String source, String... accept) {
    return declareView(name, source, VIEW_WAIT, accept);
  }

  /**
   * Declares a view, and waits until this source or a later one answers. Zero does not wait.
   *
   * @throws TimedOutException if the view is declared, but still being built
   */
  public long declareView(String name, String source, Duration wait, String... accept) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("the wait is " + wait + "; pass zero or more");
    }
    Session operation = session.forOperation();
    var result = new Declaration(operation, "view", name, source).apply(List.of(accept));
    if (result.awaited() > 0 && !wait.isZero()) {
      awaitView(operation, name, result.awaited(), wait);
    }
    return result.version();
  }

  private long declare(String kind, String name, String source, String... accept) {
    var declaration = new Declaration(session.forOperation(), kind, name, source);
    return declaration.apply(List.of(accept)).version();
  }

  private static void awaitView(Session operation, String name, long version, Duration wait) {
    long start = System.nanoTime();
    while (true) {
      Json view =
          operation.call(Call.get("views")).get("views").asList().stream()
              .filter(listed -> listed.get("name").asString().equals(name))
              .findFirst()
              .orElseGet(() -> Json.object().build());
      if (view.find("version").map(Json::asLong).orElse(0L) >= version) {
        return;
      }
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(wait) > 0) {
        String progress =
            view.find("trouble")
                .or(() -> view.find("building"))
                .map(detail -> ": " + detail)
                .orElse("");
        throw new TimedOutException(
            "the view " + name + " is declared, but not built yet" + progress + "; wait longer");
      }
      operation.sleep(POLL_INTERVAL);
    }
  }
}

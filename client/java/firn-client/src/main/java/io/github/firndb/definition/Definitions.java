package io.github.firndb.definition;

import io.github.firndb.error.TimedOutException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Duration;

/**
 * Declares definitions, which a program may repeat at each start. Each method takes the source as
 * YAML or JSON, and returns the version, which is new only if the source has changed.
 *
 * <p>A name that {@code firn apply} has set or deleted is left alone, with a warning.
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
  public long declareFold(String name, String source) {
    return declare("fold", name, source);
  }

  /** Declares an upcaster, which converts old events as they are read. */
  public long declareUpcaster(String name, String source) {
    return declare("upcaster", name, source);
  }

  /** Declares a schema. The source is JSON with type, version, schema and optionally category. */
  public long declareSchema(String name, String source) {
    return declare("schema", name, source);
  }

  /** Declares a view, and waits up to a minute until this version answers queries. */
  public long declareView(String name, String source) {
    return declareView(name, source, VIEW_WAIT);
  }

  /**
   * Declares a view, and waits until this version answers queries. Zero does not wait.
   *
   * @throws TimedOutException if the view is declared, but still being built
   */
  public long declareView(String name, String source, Duration wait) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("the wait is " + wait + "; pass zero or more");
    }
    Session operation = session.forOperation();
    Declaration.Version version = new Declaration(operation, "view", name, source).apply();
    if (version.exists() && !wait.isZero()) {
      awaitView(operation, name, version.number(), wait);
    }
    return version.number();
  }

  private long declare(String kind, String name, String source) {
    return new Declaration(session.forOperation(), kind, name, source).apply().number();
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

package io.github.firndb.internal;

import io.github.firndb.Event;
import io.github.firndb.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Carries traces through events. Without OpenTelemetry's API, it has no effect. */
public final class Tracing {
  private static final boolean INSTALLED =
      Libraries.link("io.opentelemetry.api.GlobalOpenTelemetry");

  private Tracing() {}

  /** A span that is current on its thread until it is closed. */
  public interface Span extends AutoCloseable {
    /** Records that the handler has failed. */
    default void fail(Throwable failure) {}

    @Override
    void close();
  }

  /** Continues the trace of the append that has stored the event. */
  public static Span consumerSpan(String group, Event<?> event) {
    return INSTALLED ? Telemetry.consumerSpan(group, event) : () -> {};
  }

  /** Returns the active span as the fields of W3C Trace Context. */
  static Map<String, String> currentTrace() {
    return INSTALLED ? Telemetry.currentTrace() : Map.of();
  }

  static Map<String, String> traceOf(Json metadata) {
    Map<String, String> trace = new LinkedHashMap<>();
    for (String name : List.of("traceparent", "tracestate")) {
      if (metadata.has(name) && metadata.get(name).isString()) {
        trace.put(name, metadata.get(name).asString());
      }
    }
    return trace;
  }

  /** Leaves alone metadata that is not an object, or has a trace of its own. */
  static Json withTrace(Json metadata, Map<String, String> trace) {
    boolean hasRoom = metadata.isNull() || (metadata.isObject() && !metadata.has("traceparent"));
    if (trace.isEmpty() || !hasRoom) {
      return metadata;
    }
    Json.Builder traced = Json.of(trace).toBuilder();
    if (metadata.isObject()) {
      metadata.asMap().forEach(traced::put);
    }
    return traced.build();
  }
}

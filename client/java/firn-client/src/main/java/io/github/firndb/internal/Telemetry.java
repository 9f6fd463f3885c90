package io.github.firndb.internal;

import io.github.firndb.Event;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All that touches OpenTelemetry. {@link Tracing} loads it only if that is on the class path. */
final class Telemetry {
  // The global propagator would also store baggage in the events.
  private static final W3CTraceContextPropagator PROPAGATOR =
      W3CTraceContextPropagator.getInstance();

  private static final boolean HAS_GET_OR_NOOP =
      Stream.of(GlobalOpenTelemetry.class.getMethods())
          .anyMatch(method -> method.getName().equals("getOrNoop"));

  private Telemetry() {}

  static Map<String, String> currentTrace() {
    Map<String, String> trace = new LinkedHashMap<>();
    PROPAGATOR.inject(Context.current(), trace, (carrier, name, value) -> trace.put(name, value));
    return trace;
  }

  @SuppressWarnings("MustBeClosedChecker") // ActiveSpan closes the scope
  static Tracing.Span consumerSpan(String group, Event<?> event) {
    SpanBuilder builder = describe(group, event);
    Map<String, String> trace =
        Events.tryJson(event.metadata()).map(Tracing::traceOf).orElse(Map.of());
    Span producer = Span.fromContext(PROPAGATOR.extract(Context.root(), trace, new MapGetter()));
    if (producer.getSpanContext().isValid()) {
      // The producer replaces the active span as the parent, so only a link leads back to that.
      builder.setParent(Context.current().with(producer)).addLink(producer.getSpanContext());
      if (Span.current().getSpanContext().isValid()) {
        builder.addLink(Span.current().getSpanContext());
      }
    }
    Span span = builder.startSpan();
    return new ActiveSpan(span, span.makeCurrent());
  }

  /** Follows OpenTelemetry's conventions for a "process" span. */
  private static SpanBuilder describe(String group, Event<?> event) {
    // After get(), which is all that older versions have, an application cannot register its SDK.
    OpenTelemetry global =
        HAS_GET_OR_NOOP ? GlobalOpenTelemetry.getOrNoop() : GlobalOpenTelemetry.get();
    SpanBuilder builder =
        global
            .getTracer("firn")
            .spanBuilder("firn handle " + event.type())
            .setSpanKind(SpanKind.CONSUMER)
            .setAttribute("firn.stream", event.stream())
            .setAttribute("firn.revision", event.revision().value())
            .setAttribute("firn.position", event.position().value())
            .setAttribute("messaging.system", "firn")
            .setAttribute("messaging.operation.name", "handle")
            .setAttribute("messaging.operation.type", "process")
            .setAttribute("messaging.consumer.group.name", group)
            .setAttribute("messaging.destination.name", event.stream())
            .setAttribute("messaging.message.id", event.id().toString());
    int hyphen = event.stream().indexOf('-');
    if (hyphen > 0) {
      builder.setAttribute(
          "messaging.destination.template", event.stream().substring(0, hyphen) + "-{id}");
    }
    if (event.correlationId() != null) {
      builder.setAttribute("messaging.message.conversation_id", event.correlationId());
    }
    return builder;
  }

  private record ActiveSpan(Span span, Scope scope) implements Tracing.Span {
    @Override
    public void fail(Throwable failure) {
      span.recordException(failure)
          .setStatus(StatusCode.ERROR)
          .setAttribute("error.type", failure.getClass().getName());
    }

    @Override
    public void close() {
      scope.close();
      span.end();
    }
  }

  private static final class MapGetter implements TextMapGetter<Map<String, String>> {
    @Override
    @SuppressWarnings("deprecation") // older versions of the API require it
    public Iterable<String> keys(Map<String, String> carrier) {
      return carrier.keySet();
    }

    @Override
    public @Nullable String get(@Nullable Map<String, String> carrier, String key) {
      return carrier == null ? null : carrier.get(key);
    }
  }
}

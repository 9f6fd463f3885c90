package io.github.firndb.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Part;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Due;
import io.github.firndb.testing.FirnExtension;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hc.core5.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TracingTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  @RegisterExtension
  static final OpenTelemetryExtension telemetry = OpenTelemetryExtension.create();

  private final Firn firn = server.client();
  private final String stream = "order-" + UUID.randomUUID();
  private final NewEvent plain = NewEvent.of(stream, "Placed");
  private final CommandId id = CommandId.random();

  @Test
  void onlyObjectsWithoutTracesGetOne() {
    Span span = newSpan();
    Json own = Json.of(Map.of("traceparent", "own"));
    appendIn(
        span,
        plain,
        plain.metadata(Json.of(Map.of("a", 1))),
        plain.metadata(own),
        plain.metadata(Json.of(5)),
        plain.metadata(" {}".getBytes(UTF_8)));

    List<Payload> stored = firn.read(stream).stream().map(Event::metadata).toList();
    assertThat(stored.subList(0, 2))
        .allSatisfy(
            metadata ->
                assertThat(metadata.json().get("traceparent").asString())
                    .contains(span.getSpanContext().getSpanId()));
    assertThat(stored.get(1).json().has("a")).isTrue();
    assertThat(stored.subList(2, 5))
        .map(Payload::toString)
        .containsExactly(own.toString(), "5", " {}");
  }

  @Test
  void recognisesRetriesInAnotherTrace() {
    NewEvent described = plain.metadata(Json.of(Map.of("a", 1)));
    Part[] parts = {plain, described, SetSchedule.of(stream, Due.parse("1d"), plain, described)};
    appendIn(newSpan(), parts);
    assertThat(appendIn(newSpan(), parts).repeated()).isTrue();
    assertThat(firn.append(id, parts).repeated()).isTrue();
  }

  @Test
  void consumersContinueTheTrace() {
    Span producer = newSpan();
    appendIn(producer, plain);
    try (Tracing.Span span = Tracing.consumerSpan("mail", firn.read(stream).open().next())) {
      assertThat(Span.current().getSpanContext().getTraceId())
          .isEqualTo(producer.getSpanContext().getTraceId());
      span.fail(new IllegalStateException("down"));
    }
    assertThat(Span.current().getSpanContext().isValid()).isFalse();

    SpanData span = telemetry.getSpans().get(0);
    assertThat(span.getName()).isEqualTo("firn handle Placed");
    assertThat(span.getKind()).isEqualTo(SpanKind.CONSUMER);
    assertThat(span.getParentSpanId()).isEqualTo(producer.getSpanContext().getSpanId());
    assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(span.getAttributes().get(AttributeKey.stringKey("messaging.destination.template")))
        .isEqualTo("order-{id}");
  }

  @Test
  void worksWithoutOptionalDependencies() throws Exception {
    URL[] path =
        Stream.of(Firn.class, HttpResponse.class, Application.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      Method run =
          loader.loadClass(Application.class.getName()).getDeclaredMethod("run", String.class);
      run.setAccessible(true);
      assertThat(run.invoke(null, server.url())).isEqualTo(7);
    }
  }

  static final class Application {
    private Application() {}

    static int run(String url) {
      try (Firn firn = Firn.create(url)) {
        firn.append(NewEvent.of("bare-1", "A", Json.of(7)));
        Event<Payload> event = firn.read("bare-1").open().next();
        Tracing.consumerSpan("mail", event).close();
        return event.data().json().asInt();
      }
    }
  }

  private static Span newSpan() {
    return telemetry.getOpenTelemetry().getTracer("test").spanBuilder("request").startSpan();
  }

  private Appended appendIn(Span span, Part... parts) {
    return Context.current().with(span).wrapSupplier(() -> firn.append(id, parts)).get();
  }
}

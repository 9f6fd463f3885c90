"""All that touches OpenTelemetry. Without its API package, nothing here has an effect."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from ._events import Event

try:
    from opentelemetry import context, trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
except ImportError:
    IS_INSTALLED = False
else:
    IS_INSTALLED = True


def current_trace() -> dict[str, str] | None:
    """Returns the active span as W3C Trace Context. The global propagator would add baggage."""
    fields: dict[str, str] = {}
    if IS_INSTALLED:
        TraceContextTextMapPropagator().inject(fields)
    return fields or None


def trace_of(metadata: Any) -> dict[str, str] | None:
    if not isinstance(metadata, Mapping):
        return None
    names = ("traceparent", "tracestate")
    return {name: metadata[name] for name in names if isinstance(metadata.get(name), str)} or None


def with_trace(metadata: Any, fields: Mapping[str, str] | None) -> Any:
    """Leaves alone metadata that is no object, or has a trace of its own."""
    if fields is None:
        return metadata
    if metadata is None:
        return fields
    if isinstance(metadata, Mapping) and "traceparent" not in metadata:
        return {**fields, **metadata}
    return metadata


@contextmanager
def consumer_span(group: str, event: Event) -> Iterator[None]:
    """Continues the trace of the append that has stored the event, in a span that records exceptions.

    It needs the API package.
    """
    parent, links = context.get_current(), []
    carried = TraceContextTextMapPropagator().extract(trace_of(event.metadata) or {}, context.Context())
    producer = trace.get_current_span(carried)
    if producer.get_span_context().is_valid:
        # The producer replaces the active span as the parent, so only a link leads back to that.
        related = (producer.get_span_context(), trace.get_current_span().get_span_context())
        links = [trace.Link(other) for other in related if other.is_valid]
        parent = trace.set_span_in_context(producer, parent)
    with trace.get_tracer("firn").start_as_current_span(
        f"firn handle {event.type}", parent, trace.SpanKind.CONSUMER, _attributes(group, event), links
    ) as span:
        try:
            yield
        except Exception as error:
            span.set_attribute("error.type", type(error).__qualname__)
            raise


def _attributes(group: str, event: Event) -> dict[str, str | int]:
    """Follows OpenTelemetry's conventions for a "process" span."""
    attributes: dict[str, str | int] = {
        "firn.stream": event.stream,
        "firn.revision": int(event.revision),
        "firn.position": int(event.position),
        "messaging.system": "firn",
        "messaging.operation.name": "handle",
        "messaging.operation.type": "process",
        "messaging.consumer.group.name": group,
        "messaging.destination.name": event.stream,
        "messaging.message.id": str(event.id),
    }
    category, dash, _ = event.stream.partition("-")
    if category and dash:
        attributes["messaging.destination.template"] = category + "-{id}"
    if event.correlation_id:
        attributes["messaging.message.conversation_id"] = event.correlation_id
    return attributes

// The entry "@firndb/client/opentelemetry". It needs the package @opentelemetry/api.

import {
  type Attributes,
  type Context,
  context,
  createTraceState,
  isSpanContextValid,
  type Link,
  type Span,
  type SpanContext,
  SpanKind,
  type SpanOptions,
  SpanStatusCode,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import { checked, type Known, object } from "./arguments.js";
import { type TraceContext, type Tracing, traceOf } from "./tracing.js";
import type { Recorded } from "./types.js";

export interface OpenTelemetryOptions {
  /** The default is a tracer of the global provider. */
  tracer?: Tracer;
}

/** Returns the client's option `tracing`. The spans have the names and attributes of Go's. */
export function openTelemetry(options: OpenTelemetryOptions = {}): Tracing {
  checked("openTelemetry", options, { tracer: object } satisfies Known<OpenTelemetryOptions>);
  const { tracer = trace.getTracer("@firndb/client") } = options;

  function inSpan<T>(
    name: string,
    how: SpanOptions,
    parent: Context,
    run: (s: Span) => Promise<T>,
  ) {
    return tracer.startActiveSpan(name, how, parent, async (span) => {
      try {
        return await run(span);
      } catch (thrown) {
        const error = thrown instanceof Error ? thrown : new Error(String(thrown));
        span.recordException(error);
        span.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
        throw thrown;
      } finally {
        span.end();
      }
    });
  }

  return {
    append({ stream, events }, run) {
      const attributes = { "firn.stream": stream, "firn.events": events };
      const how = { kind: SpanKind.PRODUCER, attributes };
      return inSpan("firn append", how, context.active(), async (span) => {
        const done = await run(format(span.spanContext()));
        span.setAttributes({ "firn.position": done.position, "firn.repeated": done.repeated });
        return done;
      });
    },
    load({ stream }, run) {
      const how = { kind: SpanKind.CLIENT, attributes: { "firn.stream": stream } };
      return inSpan("firn load", how, context.active(), run);
    },
    handle(event, run, about) {
      const attributes = consumerAttributes(event, about?.group);
      const how = { kind: SpanKind.CONSUMER, attributes, links: consumerLinks(event) };
      return inSpan(`firn handle ${event.type}`, how, contextOf(event), async (span) => {
        try {
          await run();
        } catch (thrown) {
          const type = thrown instanceof Error && thrown.constructor.name;
          span.setAttribute("error.type", type || "_OTHER");
          throw thrown;
        }
      });
    },
  };
}

/** Follows OpenTelemetry's conventions for a "process" span. */
function consumerAttributes(event: Recorded, group: string | undefined): Attributes {
  const all: Attributes = {
    "firn.stream": event.stream,
    "firn.revision": event.revision,
    "firn.position": event.position,
    "messaging.system": "firn",
    "messaging.operation.name": "handle",
    "messaging.operation.type": "process",
    "messaging.destination.name": event.stream,
    "messaging.message.id": event.id,
  };
  const dash = event.stream.indexOf("-");
  if (dash > 0) all["messaging.destination.template"] = `${event.stream.slice(0, dash)}-{id}`;
  if (group) all["messaging.consumer.group.name"] = group;
  if (event.correlationId) all["messaging.message.conversation_id"] = event.correlationId;
  return all;
}

function consumerLinks(event: Recorded): Link[] {
  const producer = producerOf(event);
  if (!producer) return [];
  const links = [{ context: producer }];
  // The producer replaces the active span as the parent, so only a link leads back to that.
  const active = trace.getSpanContext(context.active());
  if (active && isSpanContextValid(active)) links.push({ context: active });
  return links;
}

function producerOf(event: Recorded): SpanContext | undefined {
  const carried = traceOf(event);
  return carried && parse(carried);
}

/** Returns the active context with the event's trace, if it has one. For `follow` and `read`. */
export function contextOf(event: Recorded): Context {
  const parent = producerOf(event);
  return parent ? trace.setSpanContext(context.active(), parent) : context.active();
}

// The global propagator is not used: it may write another format, or baggage, and a node ignores
// only these two fields when it compares a repeated append.

function format(span: SpanContext): TraceContext | undefined {
  if (!isSpanContextValid(span)) return undefined;
  const flags = span.traceFlags.toString(16).padStart(2, "0");
  const traceparent = `00-${span.traceId}-${span.spanId}-${flags}`;
  const tracestate = span.traceState?.serialize();
  return tracestate ? { traceparent, tracestate } : { traceparent };
}

const header = /^([\da-f]{2})-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(-.*)?$/;

function parse({ traceparent, tracestate }: TraceContext): SpanContext | undefined {
  const [, version, traceId = "", spanId = "", flags = "", more] = header.exec(traceparent) ?? [];
  // Only a later version may have more parts.
  if (version === "ff" || (version === "00" && more)) return undefined;
  const span: SpanContext = {
    traceId,
    spanId,
    traceFlags: Number.parseInt(flags, 16),
    traceState: tracestate ? createTraceState(tracestate) : undefined,
    isRemote: true,
  };
  return isSpanContextValid(span) ? span : undefined;
}

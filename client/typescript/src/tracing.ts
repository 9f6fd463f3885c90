// The client's side of tracing. Only "@firndb/client/opentelemetry" imports OpenTelemetry.

import { isObject } from "./json.js";
import type { Appended, Recorded } from "./types.js";

/** The headers of W3C Trace Context, which events carry in their metadata. */
export interface TraceContext {
  traceparent: string;
  tracestate?: string;
}

/** Wraps the client's work in spans. Each method calls `run` once, and passes on its outcome. */
export interface Tracing {
  append(
    about: { stream: string | undefined; events: number },
    run: (trace?: TraceContext) => Promise<Appended>,
  ): Promise<Appended>;
  load<T>(about: { stream: string | undefined }, run: () => Promise<T>): Promise<T>;
  handle(event: Recorded, run: () => Promise<void>, about?: { group: string }): Promise<void>;
}

export const noTracing: Tracing = {
  append: (_, run) => run(),
  load: (_, run) => run(),
  handle: (_, run) => run(),
};

/** Metadata that is no JSON object, or that has a trace already, stays as it is. */
export function withTrace(metadata: unknown, trace: TraceContext): unknown {
  const stored = metadata ?? {};
  return isObject(stored) && !("traceparent" in stored) ? { ...stored, ...trace } : metadata;
}

export function traceOf({ metadata }: Recorded): TraceContext | undefined {
  if (!isObject(metadata)) return undefined;
  const { traceparent, tracestate } = metadata;
  if (typeof traceparent !== "string") return undefined;
  return typeof tracestate === "string" ? { traceparent, tracestate } : { traceparent };
}

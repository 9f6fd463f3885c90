import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, beforeEach, test } from "node:test";
import { promisify } from "node:util";
import { Firn } from "@firndb/client";
import { contextOf, openTelemetry } from "@firndb/client/opentelemetry";
import { startFirn } from "@firndb/client/testing";
import { context, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import {
  InMemorySpanExporter,
  type ReadableSpan,
  SimpleSpanProcessor,
  TracerProvider,
} from "@opentelemetry/sdk-trace";
import { all } from "./helpers.js";

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
const tracer = provider.getTracer("test");
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());

const { firn: untraced, addresses, stop } = await startFirn();
const firn = new Firn(addresses, { tracing: openTelemetry({ tracer }) });
after(stop);
beforeEach(() => exporter.reset());

const traceId = "0123456789abcdef0123456789abcdef";
const traceparent = `00-${traceId}-0123456789abcdef-01`;
const spans = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);
const linksOf = (span: ReadableSpan) => span.links.map((link) => link.context.spanId);
const metadataOf = async (stream: string) =>
  (await all(firn.read({ stream }))).map((event) => event.metadata);

test("an append has a span, which its events carry where their metadata allows", async () => {
  const unchanged = [[1], "text", Uint8Array.of(255), { traceparent }];
  const done = await firn.append("meta-1", [
    ...[undefined, null, { user: "ann" }, ...unchanged].map((metadata) => ({
      type: "A",
      metadata,
    })),
    { schedule: "meta", due: "1h", events: [{ type: "B" }] },
  ]);
  const [span] = spans("firn append");
  assert.equal(span?.kind, SpanKind.PRODUCER);
  assert.deepEqual(span.attributes, {
    "firn.stream": "meta-1",
    "firn.events": 7,
    "firn.position": done.position,
    "firn.repeated": false,
  });
  const { traceId, spanId } = span.spanContext();
  const own = { traceparent: `00-${traceId}-${spanId}-01` };
  assert.deepEqual(await metadataOf("meta-1"), [own, own, { user: "ann", ...own }, ...unchanged]);
  assert.deepEqual((await firn.schedule("meta")).events?.[0]?.metadata, own);
});

test("a handler runs in the trace of its event, and its failure is recorded", async () => {
  await untraced.append("job-1", [{ type: "A", metadata: { traceparent, tracestate: "a=1" } }]);
  await firn.declareGroup("job", { category: "job", retryMin: 1 });
  const done = new AbortController();
  await firn.work(
    "job",
    async (_, { attempt }) => {
      if (attempt === 1) throw new RangeError("no stock");
      done.abort();
      const decider = { initial: () => 0, evolve: () => 0 };
      await firn.decide(decider, { stream: "effect-1" }, () => [{ type: "B" }]);
    },
    { signal: done.signal, onError() {} },
  );
  const [failed, handled] = spans("firn handle A");
  assert.deepEqual(failed?.status, { code: SpanStatusCode.ERROR, message: "no stock" });
  assert.equal(handled?.kind, SpanKind.CONSUMER);
  assert.equal(handled.parentSpanContext?.spanId, "0123456789abcdef");
  assert.deepEqual(linksOf(handled), ["0123456789abcdef"]);
  const [event] = await all(firn.read({ stream: "job-1" }));
  assert.deepEqual(handled.attributes, {
    "firn.stream": "job-1",
    "firn.revision": 0,
    "firn.position": event?.position,
    "messaging.system": "firn",
    "messaging.operation.name": "handle",
    "messaging.operation.type": "process",
    "messaging.consumer.group.name": "job",
    "messaging.destination.name": "job-1",
    "messaging.destination.template": "job-{id}",
    "messaging.message.id": event?.id,
  });
  assert.equal(failed?.attributes["error.type"], "RangeError");
  const [load, append] = [...spans("firn load"), ...spans("firn append")];
  assert.equal(load?.parentSpanContext?.spanId, handled.spanContext().spanId);
  assert.equal(append?.parentSpanContext?.spanId, handled.spanContext().spanId);
  assert.deepEqual(await metadataOf("effect-1"), [
    { traceparent: `00-${traceId}-${append.spanContext().spanId}-01`, tracestate: "a=1" },
  ]);
});

test("the span around a worker is a link, or else the parent", async () => {
  await untraced.append("chores", [
    { type: "A", metadata: { traceparent }, correlationId: "talk" },
    { type: "B" },
  ]);
  await firn.declareGroup("chores", { stream: "chores" });
  const done = new AbortController();
  const worker = tracer.startSpan("worker");
  const handler = ({ type }: { type: string }) => {
    if (type === "B") done.abort();
  };
  await context.with(trace.setSpan(context.active(), worker), () =>
    firn.work("chores", handler, { signal: done.signal }),
  );
  const [traced, plain] = [...spans("firn handle A"), ...spans("firn handle B")];
  assert.equal(traced?.parentSpanContext?.spanId, "0123456789abcdef");
  assert.deepEqual(linksOf(traced), ["0123456789abcdef", worker.spanContext().spanId]);
  assert.equal(traced.attributes["messaging.message.conversation_id"], "talk");
  assert.equal(traced.attributes["messaging.destination.template"], undefined);
  assert.equal(plain?.parentSpanContext?.spanId, worker.spanContext().spanId);
  assert.deepEqual(linksOf(plain), []);
});

test("an invalid traceparent is ignored", async () => {
  const valid = [traceparent, `01${traceparent.slice(2)}-more`];
  const invalid = [
    `ff${traceparent.slice(2)}`,
    `${traceparent}-more`,
    traceparent.replace(traceId, "0".repeat(32)),
    "nonsense",
    5,
  ];
  await untraced.append(
    "odd-1",
    [...valid, ...invalid].map((traceparent) => ({ type: "A", metadata: { traceparent } })),
  );
  const events = await all(firn.read({ stream: "odd-1" }));
  assert.deepEqual(
    events.map((event) => trace.getSpanContext(contextOf(event))?.traceId),
    [traceId, traceId, ...invalid.map(() => undefined)],
  );
});

test("a repeat is recognised with another trace, or with none", async () => {
  const events = [{ type: "A" }, { type: "A", metadata: { b: 1, a: 2 } }];
  for (const [i, first] of [untraced, firn].entries()) {
    const writes = [...events, { schedule: `again-${i}`, due: "1h", events }];
    const append = (client: Firn) => client.append(`again-${i}`, writes, { commandId: `c${i}` });
    await append(first);
    for (const client of [untraced, firn]) assert.equal((await append(client)).repeated, true);
  }
});

test("without an SDK, events get no trace", async () => {
  await new Firn(addresses, { tracing: openTelemetry() }).append("idle-1", [{ type: "A" }]);
  assert.deepEqual(await metadataOf("idle-1"), [null]);
});

test("a tool that traces fetch sees an append's request inside its span", async () => {
  let parent: string | undefined;
  const traced = new Firn(addresses, {
    tracing: openTelemetry({ tracer }),
    fetch(url, init) {
      if (init.method === "POST") parent = trace.getActiveSpan()?.spanContext().spanId;
      return fetch(url, init);
    },
  });
  await traced.append("instrumented-1", [{ type: "A" }]);
  assert.ok(exporter.getFinishedSpans().some((span) => span.spanContext().spanId === parent));
});

test("the client works where OpenTelemetry is not installed", async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), "firn-"));
  t.after(() => rm(cwd, { recursive: true }));
  for (const installed of ["node_modules/@firndb/client", "node_modules/http-parser-js"]) {
    await cp(installed, join(cwd, installed), { recursive: true, dereference: true });
  }
  const script = `
    const { Firn } = await import("@firndb/client");
    await import("@firndb/client/testing");
    await new Firn("${addresses[0]}").append("bare-1", [{ type: "A" }]);
    await import("@firndb/client/opentelemetry").catch((error) => console.log(error.message));`;
  const args = ["--input-type=module", "--eval", script];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd });
  assert.match(stdout, /Cannot find package '@opentelemetry\/api'/);
  assert.deepEqual(await metadataOf("bare-1"), [null]);
});

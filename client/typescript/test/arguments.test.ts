// A call does what it was given when it returned, or nothing.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { causedBy, defineEvents, Firn, field, newId, type Tracing } from "@firndb/client";
import { openTelemetry } from "@firndb/client/opentelemetry";
import { Projection, waitFor } from "@firndb/client/projection";
import { given, startFirn, testControls } from "@firndb/client/testing";
import pg from "pg";
import { all } from "./helpers.js";

// biome-ignore lint/suspicious/noExplicitAny: these are the programs that no compiler has checked
type Any = any;

const { firn, addresses, stop } = await startFirn({ testClock: true });
after(stop);

const counter = () => ({ initial: () => 0, evolve: (count: number) => count + 1 });
const event = { type: "A" };
const scheduled = { schedule: "k", due: "1h", events: [event] };
const definition = { name: "p", tables: ["t"], setup() {}, on: { A() {} } };
const pool = new pg.Pool();

test("a slip is refused before anything is sent", async () => {
  const sent: string[] = [];
  const offline = {
    timeout: 50,
    async fetch(url: string) {
      sent.push(url);
      return Response.json({});
    },
  };
  const f: Any = new Firn(addresses, offline);
  const controls: Any = testControls(addresses, offline);
  const projection: Any = new Projection(f, pool, definition);
  const [stream, statement] = ["s-1", { sql: "SELECT 1", shape: field.json }];
  const append = (part: unknown) => f.append(stream, [part]);
  const decide = (options: object) => f.decide(counter(), { stream, ...options }, () => []);

  const places: ((more: Any) => unknown)[] = [
    (more) => new Firn(more),
    (more) => f.append([{ stream, ...event }], more),
    (more) => f.append(stream, [event], more),
    (more) => append({ ...event, ...more }),
    (more) => append({ ...event, position: 1, revision: 0, ...more }),
    (more) => append({ stream, expect: 0, ...more }),
    (more) => append({ failIfEventsMatch: [{ all: true }], ...more }),
    (more) => append({ failIfEventsMatch: [{ tags: ["a"], ...more }] }),
    (more) => append({ ...scheduled, ...more }),
    (more) => append({ ...scheduled, events: [{ ...event, ...more }] }),
    (more) => append({ ...scheduled, conditions: [{ stream, expect: 0, ...more }] }),
    (more) => append({ reschedule: "k", due: 1, ...more }),
    (more) => append({ cancel: "k", ...more }),
    decide,
    (more) => f.decide({ fold: "f", ...more }, { stream }, () => []),
    (more) => f.read({ query: [{ all: true, ...more }] }),
    (more) => f.work("g", () => {}, more),
    ...["read", "follow", "head", "streams", "erasures", "schedules"].map(
      (call) => (more: Any) => f[call](more),
    ),
    ..."outstanding redeliver state stream delete tombstone snapshots truncate schedule declareGroup"
      .split(" ")
      .map((call) => (more: Any) => f[call](stream, more)),
    ...["sql", "watch", "declareView", "declareFold", "declareUpcaster"].map(
      (call) => (more: Any) => f[call]("x", {}, more),
    ),
    ...Object.entries({
      ...{ rows: statement, watchRows: statement, setLimits: { stream }, erase: { stream } },
      declareSchema: { type: "A", version: 1, schema: {} },
    }).flatMap(([call, first]) => [
      (more: Any) => f[call](first, more),
      (more: Any) => f[call]({ ...first, ...more }),
    ]),
    (more) => f.declareGroup("g", {}, more),
    (more) => new Projection(f, pool, { ...definition, ...more }),
    (more) => projection.run(more),
    (more) => projection.rebuild(more),
    (more) => waitFor(pool, "p", { position: 1 }, more),
    (more) => openTelemetry(more),
    (more) => startFirn(more),
    (more) => testControls(addresses, more),
    (more) => controls.advance(1, more),
    (more) => controls.waitUntilIdle("g", more),
    (more) => given(counter(), [], more),
    (more) => given(counter(), [{ ...event, ...more }]),
    (more) => {
      const writes = [{ ...event, ...more }];
      return given(counter())
        .when(() => writes)
        .expect(writes);
    },
  ];
  const slips = places.map((place): [() => unknown, RegExp] => [
    () => place({ colour: "red" }),
    /has no option "colour"; it takes \w+/,
  ]);
  slips.push(
    [() => f.erase({ stream }, { dryrun: true }), /"dryrun"; did you mean "dryRun"/],
    [() => f.append(stream, [event], { expectedRevision: 0 }), /did you mean "expect"/],
    [() => f.sql("x", [], { asOf: "start" }), /did you mean "at"/],
    [() => f.read({ page_size: 1 }), /did you mean "pageSize"/],
    [() => f.withToken("any").head({ lokal: true }), /did you mean "local"/],
    [() => append({ ...event, unlesHas: ["B"] }), /did you mean "unlessHas"/],
    [() => append({ ...event, position: 3 }), /no option "position"/],
    [() => append({ cancle: "k" }), /did you mean "cancel"/],
    [() => f.decide({ ...counter(), onpartial() {} }, { stream }), /did you mean "onPartial"/],
    // Contradictions
    [() => f.append(stream, [event], { stream: "s-2" }), /the streams "s-1" and "s-2"/],
    [() => append({ ...scheduled, cancel: "k" }), /with schedule has no option "cancel"/],
    [() => append({ ...event, cancel: "k" }), /with cancel has no option "type"/],
    [() => f.decide({ fold: "f" }, { stream, category: "t" }), /pass only one of them/],
    [() => f.rows(statement, { shape: field.json }), /no option "shape"/],
    [() => new (Firn as Any)({}, { token: "t" }), /two objects of options/],
    // Values that would mean something else
    [() => f.erase({ stream }, { dryRun: "true" }), /a string as dryRun; pass true or false/],
    [() => f.erase({ stream }, { dryRun: null }), /null as dryRun/],
    [() => f.erase({ stream }, true), /a boolean in place of an object/],
    [() => f.redeliver("g", { types: ["A"], dryRun: "false" }), /a string as dryRun/],
    [() => f.read(stream), /a string in place of an object/],
    [() => f.read({ category: null }), /null as category; pass a string/],
    [() => f.read({ tags: [undefined] }), /pass an array of strings/],
    [() => f.state(stream, new Date()), /an instance of Date in place of an object/],
    [() => f.head({ signal: new AbortController() }), /pass an AbortSignal/],
    [() => f.work("g", undefined), /undefined as its handler/],
    [() => f.declareGroup("g", { types: [] }), /types is empty/],
    [() => f.append(stream, [event], { causedBy: newId() }), /pass the event/],
    [() => causedBy(newId() as Any, () => {}), /pass the event/],
    [() => f.append(stream, event), /pass an array/],
    [() => append({ ...event, data: Promise.resolve({}) }), /JSON cannot hold/],
    [() => append({ ...event, data: new ArrayBuffer(1) }), /JSON cannot hold/],
    [() => append({ ...event, data: () => ({}) }), /JSON cannot hold a function/],
    [() => decide({ tries: Number.NaN }), /NaN as tries/],
    [() => f.decide({ ...counter(), last: "true" }, { stream }), /a string as last/],
  );
  for (const [i, [slip, message]] of slips.entries()) {
    const where = `${i}: ${places[i] ?? slip}`;
    await assert.rejects(async () => slip(), { name: "InvalidError", message }, where);
  }
  assert.deepEqual(sent, []);
  // A call that returns a promise rejects it, and does not throw.
  await assert.rejects(f.erase({ stream }, { dryrun: true }), /dryRun/);
});

test("what only looks like a slip works", async () => {
  const first = await firn.append("like-1", [{ ...event, data: { n: 1 } }], {
    ...{ expect: undefined, other: undefined, stream: "like-1" },
  });
  await firn.append("like-1", [event]);
  const [stored] = await all(firn.read({ stream: "like-1", at: first, waitFor: first }));
  assert.ok(stored);
  await firn.append([{ ...stored, stream: "like-2", id: undefined }], { causedBy: stored });
  const [copy] = await all(firn.read({ stream: "like-2" }));
  assert.deepEqual([copy?.data, copy?.occurred], [{ n: 1 }, stored.time]);

  const rows = await firn.sql("SELECT 1");
  assert.equal((await firn.head({ at: rows, waitFor: rows })).position, rows.position);
  assert.equal((await firn.head({ at: stored.time })).position, stored.position);
  class Options {
    get at() {
      return stored;
    }
  }
  assert.equal((await firn.stream("like-1", new Options())).revision, 0);

  const guarded = { ...event, expect: "exists", unlessHas: ["Closed"] } as const;
  await firn.append("like-1", [{ ...scheduled, events: [guarded] }]);
  const { events = [], conditions } = await firn.schedule("k");
  await firn.append([{ schedule: "again", due: "1h", events, conditions }]);

  class Counter {
    list = [];
    #step = 2;
    initial = () => 0;
    evolve(count: number) {
      return count + this.#step;
    }
  }
  await given(new Counter(), [event])
    .when((n) => [{ ...event, data: n }])
    .expect([{ ...event, data: 2 }]);
});

/** Changes all that can be changed in a value, at any depth. */
function spoil(value: Any): void {
  if (value instanceof Date) value.setTime(0);
  else if (value instanceof Uint8Array) value.fill(7);
  else if (typeof value === "object" && value !== null) {
    if (![Object, Array].includes(value.constructor)) return;
    for (const key of Object.keys(value)) {
      spoil(value[key]);
      value[key] = typeof value[key] === "boolean" ? !value[key] : "spoilt";
    }
    if (Array.isArray(value)) value.push("spoilt");
  }
}

const later = () => new Date("2100-01-01T00:00:00Z");
const parts = (stream: string) => [
  { ...event, data: { lines: [{ n: 1 }] }, metadata: { by: ["ann"] }, tags: ["t:1"] },
  { type: "B", data: Buffer.from("ab"), metadata: new Uint8Array(2), occurred: new Date(5000) },
  { stream: `other${stream}`, unlessHas: ["Closed"] },
  { failIfEventsMatch: [{ types: ["Closed"], tags: ["t:2"] }] },
  {
    ...{ schedule: stream, cron: "0 6 * * *", timeZone: "UTC", until: later() },
    events: [{ ...event, data: { at: later() }, tags: ["t:3"] }],
    conditions: [{ stream, unlessHas: ["Closed"] }],
  },
];

const slowTracing: Tracing = {
  append: (_, run) => Promise.resolve().then(() => run({ traceparent: "00-1-2-01" })),
  load: (_, run) => Promise.resolve().then(run),
  handle: (_, run) => run(),
};
const declared = defineEvents({ A: { data: field.unknown }, B: { data: field.bytes }, Closed: {} });

test("a call does not see what becomes of its arguments", async (t) => {
  await firn.declareFold("box", { category: "box", initial: { n: 0 }, on: { A: ".n += 1" } });
  await firn.declareGroup("boxes", { category: "box" });
  const { position } = await firn.append("box-1", [{ ...event, tags: ["t:1"] }, event]);
  const at = () => ({ at: { position }, waitFor: { position } });
  const query = () => [{ types: ["A"], tags: ["t:1"] }];
  const statement = () => ({ sql: "SELECT ? AS x", args: [{ at: later() }], shape: field.unknown });
  const cause = () => ({ causedBy: { id: "0190c0de-0000-7000-8000-000000000001" } });

  // Each row gets a name that is new, and gives the call and its arguments.
  const rows: ((name: string) => [string, ...unknown[]])[] = [
    (name) => ["append", name, parts(name), { expect: "none", ...cause() }],
    (name) => ["append", name, parts(name), { commandId: name, ...cause() }],
    (name) => ["append", [{ stream: name, ...event, data: [1] }], { commandId: name }],
    (name) => [
      "decide",
      { ...counter(), last: true },
      { stream: "box-1", query: query(), commandId: name, commandInput: { n: [1] }, ...cause() },
      () => [{ stream: name, ...event }],
    ],
    () => ["decide", { fold: "box" }, { stream: "box-1", conflictsWith: ["A"] }, () => []],
    () => ["read", { category: "box", query: query(), from: new Date(1000), pageSize: 1, ...at() }],
    () => ["follow", { category: "box", types: ["A"], tags: ["t:1"], from: { position } }],
    () => ["outstanding", "box-1", { from: 0, count: 1 }],
    () => ["redeliver", "boxes", { streams: ["box-1"], to: { position }, dryRun: true }],
    () => ["state", "box-9", { orInitial: true, ...at() }],
    () => ["head", at()],
    () => ["stream", "box-1", at()],
    () => ["streams", { category: "box", tags: ["t:1"], ...at() }],
    () => ["sql", "SELECT :x AS x", { x: [later()] }, at()],
    () => ["watch", "SELECT :x AS x", { x: [later()] }, { waitFor: { position } }],
    () => ["rows", statement(), at()],
    () => ["watchRows", statement(), { allowIncomplete: true }],
    (name) => ["delete", name, { expect: 3 }],
    (name) => ["tombstone", name, { expect: 3 }],
    (name) => ["truncate", name, { before: 1, expect: 3 }],
    () => ["snapshots", "box-1", { timeout: 9000 }],
    (name) => ["setLimits", { stream: name, maxCount: 5 }, { timeout: 9000 }],
    (name) => ["erase", { streamPrefixes: [`${name}-`] }, { dryRun: true, commandId: name }],
    () => ["erase", { stream: "box-1" }, { dryRun: true }],
    () => ["erasures", { pageSize: 1, waitFor: { position } }],
    () => ["schedule", "none", { timeout: 9000 }],
    () => ["schedules", { prefix: "none", dueBy: later() }],
    (name) => ["declareGroup", name, { query: query(), bypassTypes: ["A"], from: { position } }],
    (name) => ["declareView", name, { category: name, columns: { n: "integer" } }, { wait: false }],
    (name) => [
      "declareFold",
      name,
      { category: name, initial: {}, on: { A: "." } },
      { timeout: 9000 },
    ],
    (name) => [
      "declareUpcaster",
      name,
      { personal: [{ type: name, subject: "p", replace: { "/a": 0 } }] },
    ],
    (name) => ["declareSchema", { type: name, version: 1, schema: { required: ["a"] } }],
  ];
  const settings = {
    plain: () => ({}),
    "with events, tracing and a token function": () => ({
      ...{ events: declared, tracing: slowTracing, token: async () => "any" },
    }),
  };

  /** Returns the call's requests. The first attempt of each fails, so that it is sent again. */
  async function requestsOf(options: object, row: (typeof rows)[0], change: typeof spoil) {
    const name = `n${newId().replaceAll("-", "")}`;
    const requests = new Set<string>();
    const own = {
      ...options,
      async fetch(url: string, init: RequestInit) {
        if (/\/(cluster|checks\/types)\?/.test(url)) return fetch(url, init);
        const request = `${url} ${init.body}`
          .replaceAll(name, "NAME")
          .replace(/timeout=\d+ms|(?<=[=:]"?)[\da-f]{8}(-[\da-f]{4}){3}-(?!0{11})[\da-f]{12}/g, "")
          .replace(/"(after|expect)":\d\d+/g, "");
        if (requests.has(request)) return fetch(url, init);
        requests.add(request);
        return Response.json({ kind: "unavailable", retry: "safe" }, { status: 503 });
      },
    };
    const client: Any = new Firn(addresses, own);
    own.fetch = () => assert.fail("the client has kept its options");
    const [call, ...args] = row(name);
    const result = client[call](...args);
    change(args);
    const outcome = await (result.next?.() ?? result).then(
      () => "done",
      (error: Any) => error.kind ?? String(error),
    );
    await result.return?.();
    return { outcome, requests: [...requests] };
  }

  for (const [setting, options] of Object.entries(settings)) {
    for (const row of rows) {
      await t.test(`${row("")[0]}, ${setting}`, async () => {
        const expected = await requestsOf(options(), row, () => {});
        assert.match(expected.outcome, /done|conflict|not-found/);
        assert.deepEqual(await requestsOf(options(), row, spoil), expected);
      });
    }
  }
  const covered = ["constructor", "withToken", "work", ...rows.map((row) => row("")[0])];
  const calls = Object.getOwnPropertyNames(Firn.prototype);
  assert.deepEqual(new Set(calls), new Set(covered));
});

test("appends and decisions may reuse one object", async () => {
  const data = { n: 0 };
  const writes = [{ ...event, data }];
  const write = (n: number) => {
    data.n = n;
    return writes;
  };
  const ways: Record<string, (stream: string, n: number) => Promise<unknown>> = {
    shared: (stream, n) => firn.append(stream, write(n)),
    command: (stream, n) => firn.append(stream, write(n), { commandId: stream }),
    decided: (stream, n) =>
      firn.decide(counter(), { stream, commandId: stream }, () => {
        queueMicrotask(() => write(-1));
        return write(n);
      }),
  };
  for (const [category, way] of Object.entries(ways)) {
    await Promise.all(Array.from({ length: 200 }, (_, n) => way(`${category}-${n}`, n)));
    const stored = await all(firn.read({ category }));
    const areRight = stored.filter((e) =>
      isDeepStrictEqual(e.data, { n: +e.stream.slice(category.length + 1) }),
    );
    assert.equal(areRight.length, 200, category);
  }
});

test("a worker and the test helpers keep what they were given", async () => {
  await firn.declareGroup("kept", { category: "kept" });
  await firn.append("kept-1", [event]);
  const done = new AbortController();
  const options = { signal: done.signal };
  const working = firn.work("kept", () => done.abort(), options);
  options.signal = AbortSignal.abort();
  const groups = ["kept"];
  const idle = testControls(addresses).waitUntilIdle(groups);
  spoil(groups);
  await Promise.all([working, idle]);

  const [past, expected] = [[{ ...event, data: { n: 1 } }], [{ ...event, data: { n: 1 } }]];
  const latest = { initial: () => null, evolve: (_: unknown, { data }: Any) => data };
  const step = given(latest, past).when((data) => [{ ...event, data }]);
  spoil(past);
  const checking = step.expect(expected);
  spoil(expected);
  await checking;
});

test("a value that JSON would lose is refused, in data and in SQL", async () => {
  const [bytes, stream] = [Uint8Array.of(1), `lossy-${crypto.randomUUID()}`];
  for (const value of [bytes, Float32Array.of(1), new Error("no"), /a/, new Blob(["a"])]) {
    const refusal = { name: "InvalidError", message: /"value" is an instance of/ };
    await assert.rejects(firn.append(stream, [{ type: "Noted", data: { value } }]), refusal);
  }
  for (const value of [bytes, Buffer.of(1)]) {
    await assert.rejects(firn.sql("SELECT ?", [value]), /hexadecimal/);
    assert.throws(() => firn.watch("SELECT :value", { value }), /hexadecimal/);
  }
  assert.deepEqual(await firn.sql("SELECT hex(x'0a') = ? AS same", ["0A"]), [{ same: 1 }]);

  // A command's input is only compared.
  const decide = (commandInput: unknown) =>
    firn.decide(
      { initial: () => 0, evolve: () => 0 },
      { stream, commandId: stream, commandInput },
      () => [{ type: "Noted", data: bytes }],
    );
  await decide({ bytes });
  assert.ok((await decide({ bytes })).repeated);
  await assert.rejects(decide({ bytes: Uint8Array.of(2) }), { name: "IdReusedError" });
});

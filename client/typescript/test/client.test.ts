import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  AlreadyExistsError,
  ConflictError,
  Decimal,
  Firn,
  InvalidError,
  NotFoundError,
  OtherHistoryError,
  Park,
  ProgramError,
  parseJson,
  stringifyJson,
} from "@firndb/client";
import { given, startFirn } from "@firndb/client/testing";
import { all, serve } from "./helpers.js";

const { firn, addresses, stop } = await startFirn();
after(stop);

const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
const api = async (path: string) => (await fetch(`${addresses[0]}/v1/${path}`)).json();

test("JSON keeps digits, and leaves strings alone", () => {
  const text = String.raw`{"a":[100.10,-0,1E400,0.1,-12345678901234567890],"b":"\\\" 1.0","__proto__":1.0}`;
  assert.equal(stringifyJson(parseJson(text)), text);
  assert.deepEqual(parseJson("[1,0.5,1.50,9007199254740993]"), [
    1,
    0.5,
    new Decimal("1.50"),
    9007199254740993n,
  ]);
  for (const lost of [Number.NaN, new Map(), new Date("")]) {
    assert.throws(() => stringifyJson({ lost }), InvalidError);
  }
  assert.throws(() => new Decimal('1,"admin":true'), InvalidError);
});

test("bytes, odd types and the user's member names come back unchanged", async () => {
  const events = [
    { type: "Bytes", data: Uint8Array.of(0, 255) },
    { type: 'a,"b"', data: { snake_case: { time: "noon" }, quotes: '"'.repeat(1_000_000) } },
  ];
  await firn.append("raw-1", events);
  for (const { type, data } of events) {
    const read = await all(firn.read({ stream: "raw-1", types: [type] }));
    assert.deepEqual(
      read.map((event) => event.data),
      [data],
    );
  }
});

test("an event's time includes it, also as a copy", async () => {
  for (let i = 0; i < 5; i++) await firn.append("tick-1", [{ type: "Tick" }]);
  for (const { time, revision, id } of await all(firn.read({ stream: "tick-1" }))) {
    assert.equal((await firn.state("tick-1", { at: time })).revision, revision);
    const copy = await all(firn.read({ stream: "tick-1", at: new Date(time.getTime()) }));
    assert.equal(copy[revision]?.id, id);
    assert.deepEqual(await firn.sql("SELECT id FROM events WHERE time = ?", [time]), [{ id }]);
  }
  for (let i = 0; i < 20; i++) await firn.head({ at: new Date() });
});

test("positions and revisions are not confused, and empty selections are refused", async () => {
  const done = await firn.append("unit-1", [{ type: "A" }]);
  // @ts-expect-error a position is no revision
  const wrong = firn.append("unit-1", [{ type: "A" }], { expect: done.position });
  await assert.rejects(wrong, ConflictError);
  // @ts-expect-error a bare number is neither
  await assert.rejects(firn.state("unit-1", { at: 0 }), InvalidError);
  await assert.rejects(all(firn.read({ at: { revision: 1 } })), InvalidError);
  await assert.rejects(all(firn.read({ tags: [] })), InvalidError);
  await assert.rejects(all(firn.read({ query: [] })), InvalidError);
});

test("pages are read as of one position", async () => {
  await firn.append([1, 2, 3].map((n) => ({ stream: `page-${n}`, type: "A" })));
  let count = 0;
  for await (const _ of firn.read({ category: "page", pageSize: 1, limit: 9 })) {
    await firn.append(`page-${4 + count++}`, [{ type: "A" }]);
  }
  for await (const _ of firn.streams({ category: "page", pageSize: 1 })) {
    await firn.append(`page-${4 + count++}`, [{ type: "A" }]);
  }
  assert.equal(count, 3 + 6);
});

test("a repeated decision has the writes and the position of the first", async () => {
  const decide = () =>
    firn.decide(counter, { stream: "mix-1", commandId: "mix" }, () => [
      { stream: "mix-2", type: "A" },
      { type: "B" },
      { schedule: "mix", due: 60_000, events: [{ type: "Due" }] },
      { stream: "mix-2", type: "C" },
    ]);
  const first = await decide();
  assert.deepEqual(await decide(), { ...first, repeated: true, schedules: [] });
  const listed = await all(firn.schedules({ prefix: "mix" }));
  assert.deepEqual(
    listed.map((schedule) => schedule.streams),
    [["mix-1"]],
  );
});

test("decide continues after a truncation, and throws the decision's own conflict", async () => {
  await firn.append("cut-1", [{ type: "A" }]);
  await firn.truncate("cut-1", { before: 1 });
  const done = await firn.decide(counter, { stream: "cut-1" }, () => [{ type: "B" }]);
  assert.equal(done.writes[0]?.lastRevision, 1);
  const refused = firn.decide(counter, { stream: "cut-2", tries: Number.POSITIVE_INFINITY }, () => [
    { type: "A" },
    { stream: "cut-1", expect: "none" },
  ]);
  await assert.rejects(refused, { kind: "conflict", stream: "cut-1" });
  await firn.setLimits({ stream: "cut-1", maxCount: 5, maxAge: "1h" });
  assert.equal((await firn.stream("cut-1")).maxCount, 5);
});

test("a decision by a query reads all pages, and notices an append in between", async () => {
  const event = { stream: "many-1", type: "A", tags: ["many"] };
  await firn.append(Array.from({ length: 1500 }, () => event));
  const counts: number[] = [];
  await firn.decide(counter, { query: [{ tags: ["many"] }] }, async (count) => {
    if (counts.push(count) === 1) await firn.append([event]);
    return [event];
  });
  assert.deepEqual(counts, [1500, 1501]);
});

test("an event without a type is refused as such", async () => {
  // @ts-expect-error it has no type
  await assert.rejects(firn.append("a-1", [{ data: 1 }]), /no type/);
});

test("follow refuses another history, and ends on its signal", async () => {
  await assert.rejects(
    all(firn.follow({ checkpoint: `1-${crypto.randomUUID()}` })),
    OtherHistoryError,
  );
  await all(firn.follow({ from: "end", signal: AbortSignal.timeout(100) }));
  await all(firn.watch("SELECT 1", [], { signal: AbortSignal.timeout(100) }));
});

test("SQL values have the types of their columns", async () => {
  const columns = { total: "decimal", n: "integer" };
  await firn.declareView("bills", { category: "bill", columns }, { wait: true });
  await firn.append("bill-1", [{ type: "A", data: { total: 100.25, n: 9007199254740993n } }]);
  const rows = await firn.sql("SELECT total, n, x'01' AS b FROM bills");
  assert.deepEqual(rows, [
    { total: new Decimal("100.25"), n: 9007199254740993n, b: Uint8Array.of(1) },
  ]);
  assert.equal(rows.views.bills?.failed, 0);
  assert.deepEqual(await firn.sql("SELECT 1.0 AS r"), [{ r: 1 }]);
  await assert.rejects(firn.sql("SELECT 1 AS a, 2 AS a"), InvalidError);
});

test("a watch outlasts a failure", async () => {
  const view = { category: "stop", history: false, columns: { n: "integer" } };
  await firn.declareView("stops", view, { wait: true });
  await firn.append("stop-1", [{ type: "A", data: { n: 1 } }]);
  const answers = firn.watch("SELECT n FROM stops");
  assert.equal((await answers.next()).value?.error, undefined);

  await firn.append("stop-2", [{ type: "A", data: { n: "many" } }]);
  const { value: stopped } = await answers.next();
  assert.ok(stopped?.error instanceof ProgramError);
  assert.throws(() => stopped.length, ProgramError);
  await firn.delete("stop-2");
  assert.deepEqual((await answers.next()).value, [{ n: 1 }]);
  await answers.return();
});

test("a Decimal argument is a decimal whatever its digits", async () => {
  for (const [digits, q] of [
    ["2", 3.5],
    ["2.0", 3.5],
    ["-2", -3.5],
    ["1E+2", 0.07],
    ["100000000000000000000", 7e-20],
  ] as const) {
    assert.deepEqual(await firn.sql("SELECT 7 / ? AS q", [new Decimal(digits)]), [{ q }]);
  }
  assert.deepEqual(await firn.sql("SELECT 7 / ? AS q", [2]), [{ q: 3 }]);
  const args = { n: new Decimal("2") };
  const answers = firn.watch("SELECT 7 / :n AS q, 'no. ' || :n AS text LIMIT :n", args);
  assert.deepEqual((await answers.next()).value, [{ q: 3.5, text: "no. 2" }]);
  await answers.return();
});

test("a long whole Decimal keeps its digits", async () => {
  const rows = await firn.sql("SELECT :n % 10 AS n", { n: new Decimal("-9007199254740993") });
  assert.deepEqual(rows, [{ n: -3 }]);
});

test("an incomplete answer warns", async () => {
  const kinds: string[] = [];
  const client = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
  const view = { category: "gap", key: "$event.data.k", columns: { n: "integer" } };
  await client.declareView("gaps", view, { wait: true });
  await client.append("gap-1", [{ type: "A", data: { k: "a", n: 1 } }]);
  const rest = { allowIncomplete: true };
  const answers = client.watch("SELECT n FROM gaps", [], rest);
  assert.deepEqual((await answers.next()).value?.warnings, []);

  await client.append("gap-1", [{ type: "B", data: { n: 2 } }]);
  assert.deepEqual((await answers.next()).value, [{ n: 1 }]);
  await answers.return();
  assert.equal((await client.sql("SELECT n FROM gaps", [], rest)).views.gaps?.keyless, 1);
  for (const options of [{}, { ...rest, failOnWarning: true }]) {
    await assert.rejects(client.sql("SELECT n FROM gaps", [], options), ProgramError);
  }

  await client.truncate("gap-1", { before: 1 });
  await client.decide(counter, { stream: "gap-1" }, () => []);
  await client.decide({ ...counter, onPartial: (n) => n }, { stream: "gap-1" }, () => []);
  assert.deepEqual(kinds, ["incomplete", "incomplete", "partial_state"]);
});

test("a query asks for time only with its own timeout", async (t) => {
  const asked: number[] = [];
  const address = await serve(t, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://127.0.0.1");
    const ms = Number.parseInt(searchParams.get("timeout") ?? "", 10);
    if (pathname === "/v1/sql") asked.push(Math.round(ms / 10_000) * 10);
    response.setHeader("Content-Type", "application/json");
    response.end(JSON.stringify({ columns: [], types: [], rows: [], position: 1, views: {} }));
  });
  const client = new Firn(address, { onWarning() {} });
  await client.sql("SELECT 1");
  await client.sql("SELECT 1", [], { timeout: 120_000 });
  assert.deepEqual(asked, [10, 120]);
});

test("failed rows reach the console once", async (t) => {
  let failed = 2;
  const address = await serve(t, (_, response) => {
    response.setHeader("Content-Type", "application/json");
    const warnings = [
      { kind: "incomplete", message: `the view v leaves out ${failed} failed rows` },
    ];
    response.end(
      JSON.stringify({ columns: [], types: [], rows: [], position: 1, views: {}, warnings }),
    );
  });
  const warn = t.mock.method(console, "warn", () => {});
  const client = new Firn(address);
  await client.sql("SELECT 1 FROM v");
  failed++;
  await client.sql("SELECT 1 FROM v");
  assert.equal(warn.mock.callCount(), 1);
  assert.match(String(warn.mock.calls[0]?.arguments), /the view v leaves out 2 failed rows/);
});

test("a time keeps its microseconds through JSON", async () => {
  const due = "2026-03-01T12:00:00.123456Z";
  await firn.declareView("dues", { category: "due", columns: { due: "time" } }, { wait: true });
  await firn.append("due-1", [{ type: "A", data: { due } }]);
  const [row] = await firn.sql("SELECT due FROM dues");
  assert.deepEqual(row, { due: new Date(due) });
  const cursor = JSON.parse(JSON.stringify(row));
  assert.equal((await firn.sql("SELECT 1 FROM dues WHERE due = :due", cursor)).length, 1);
});

test("declaring again changes only what differs", async () => {
  const group = { query: [{ types: ["B", "A"], tags: ["x"] }], lease: 90_000 };
  const declare = async () => {
    await firn.declareGroup("same", group);
    await firn.declareSchema({ type: "S", version: 1, schema: { type: "object" } });
    const steps = [{ type: "Old", from: 1, to: 1, renameType: "New" }];
    await firn.declareUpcaster("up", { category: "up", steps });
  };
  await declare();
  const head = await firn.head();
  await declare();
  assert.deepEqual(await firn.head(), head);
  await firn.declareGroup("same", { ...group, lease: "5s" });
  assert.equal((await api("groups/same")).group.lease, "5s");
  await assert.rejects(firn.declareGroup("same", { category: "other" }), AlreadyExistsError);
});

test("a worker keeps its lease, and answers before it stops", async () => {
  await firn.declareGroup("slow", { category: "slow", lease: "1s" });
  await firn.append([1, 2, 3].map((n) => ({ stream: `slow-${n}`, type: "A" })));
  const stopping = new AbortController();
  const handler = async ({ stream }: { stream: string }) => {
    await sleep(1500);
    stopping.abort();
    if (stream === "slow-2") throw new Park("no stock");
  };
  await firn.work("slow", handler, { concurrency: 2, signal: stopping.signal, onError() {} });
  const { in_flight, retrying, lag } = await api("groups/slow");
  assert.deepEqual({ in_flight, retrying, lag }, { in_flight: 0, retrying: 0, lag: 1 });
  assert.equal((await api("groups/slow/parked")).parked[0].reason, "no stock");
  await assert.rejects(firn.work("absent", handler), NotFoundError);
});

test("an append whose answer is lost is stored once", async () => {
  let lose = 2;
  const lossy = new Firn(addresses, {
    async fetch(url, init) {
      const response = await fetch(url, init);
      if (init.body && lose-- > 0) throw new TypeError("fetch failed");
      return response;
    },
  });
  assert.equal((await lossy.append("lost-1", [{ type: "A" }])).repeated, true);
  assert.equal((await firn.stream("lost-1")).events, 1);
});

test("the test helpers fail when they should", async () => {
  const step = given(counter, [{ type: "A" }]).when((count) => [{ type: `N${count}` }]);
  await step.expect([{ type: "N1" }]);
  await assert.rejects(step.expect([]), assert.AssertionError);
  await assert.rejects(step.throws(Error), assert.AssertionError);
  await assert.rejects(startFirn({ binary: "./absent" }), /set FIRN_BIN/);
});

test("a state of the events that had occurred", async () => {
  const at = new Date("2020-03-01T00:00:00Z");
  await firn.append("backdated-1", [
    { type: "Set", data: { a: 1 } },
    { type: "Set", data: { b: 2 }, occurred: at },
  ]);
  assert.deepEqual((await firn.state("backdated-1", { at, occurred: true })).state, { b: 2 });
});

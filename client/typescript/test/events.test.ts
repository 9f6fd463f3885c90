// Declared events. The compiler checks each @ts-expect-error, and the calls show the run-time error.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import {
  type Decider,
  Decimal,
  DecodeError,
  defineEvents,
  type EventOf,
  Firn,
  field,
  InvalidError,
  occurrenceOf,
  ProgramError,
  parseJson,
  parseTime,
  type Shape,
  stringifyJson,
  type Write,
} from "@firndb/client";
import { given, startFirn } from "@firndb/client/testing";
import { z } from "zod";
import { all } from "./helpers.js";

const line = field.object({ price: field.decimal, count: field.integer });
const events = defineEvents({
  Issued: {
    data: field.object({ lines: field.array(line), note: field.optional(field.string) }),
  },
  Paid: { schema: 2, data: field.object({ cents: field.bigint }) },
  Named: { data: field.object({ name: field.string, phone: field.nullable(field.string) }) },
  Closed: {},
});
type Bill = EventOf<typeof events>;

const { firn, addresses, stop } = await startFirn({ events });
const untyped = new Firn(addresses);
after(stop);

const paid: Decider<bigint, Bill> = {
  initial: () => 0n,
  evolve: (sum, event) => (event.type === "Paid" ? sum + event.data.cents : sum),
};
const dataOf = async (client: Firn, stream: string) =>
  (await all(client.read({ stream }))).map((event) => event.data);

/** Reads JSON text as an event's data with a shape. */
function parse(data: Shape | undefined, text: string, extra?: "ignore"): unknown {
  const stored = { stream: "a-1", revision: 0, position: 1, id: "", schema: 0, time: new Date() };
  const event = { ...stored, tags: [], metadata: null, type: "A", data: parseJson(text) };
  return defineEvents({ A: { data, extra } }).parse(event).data;
}

test("a field has one type whatever its digits, and is never rounded", () => {
  const fitting: [Shape, string, unknown][] = [
    [field.decimal, "10.25", new Decimal("10.25")],
    [field.decimal, "10.50", new Decimal("10.50")],
    [field.decimal, '"10.50"', new Decimal("10.50")],
    [field.decimal, "12345678901234567890", new Decimal("12345678901234567890")],
    [field.number, "10.50", 10.5],
    [field.number, "-0.00100", -0.001],
    [field.number, "1E3", 1000],
    [field.number, "100000000000000000000", 1e20],
    [field.integer, "5.0", 5],
    [field.integer, "0.0", 0],
    [field.bigint, "5", 5n],
    [field.bigint, "-1.5e21", -1500000000000000000000n],
    [field.bigint, "9007199254740993", 9007199254740993n],
    [field.time, '"2026-03-01T14:30:00+01:00"', new Date("2026-03-01T13:30:00Z")],
    [field.oneOf("a", "b"), '"b"', "b"],
    [field.record(field.array(field.bigint)), '{"a":[1]}', { a: [1n] }],
    [field.json, "[1.0]", [new Decimal("1.0")]],
    [field.object({ a: field.optional(field.string) }), '{"a":null}', {}],
    [field.object({ toString: field.nullable(field.string) }), "{}", { toString: null }],
  ];
  for (const [shape, text, want] of fitting) assert.deepEqual(parse(shape, text), want, text);

  const misfits: [Shape, string[]][] = [
    [field.number, ["0.1000000000000000001", "9007199254740993", "1e400", "1e-400", '"1"']],
    [field.integer, ["1.5", "9007199254740992", "1.0000000000000000001"]],
    [field.bigint, ["1.5", "1e999999999", "null"]],
    [field.decimal, ['"12,50"', "true"]],
    [field.time, ['"2026-02-30T00:00:00Z"', '"2026-03-01T12:00:00"', '"2026-03-01"', "5"]],
    [field.oneOf("a"), ['"b"']],
    [field.object({}), ["[]", "1.0", "null"]],
    [field.array(field.string), ["{}", "[1]"]],
    [field.bytes, ['"AA=="']],
  ];
  for (const [shape, texts] of misfits) {
    for (const text of texts) assert.throws(() => parse(shape, text), DecodeError, text);
  }
});

test("an undeclared field is refused at any depth, unless the declaration ignores it", () => {
  const discount = field.object({ discount: field.optional(field.decimal) });
  const nested = field.record(field.array(field.nullable(field.optional(discount))));
  const zodDiscount = z.object({ discount: z.number().default(0) });
  const cases: [Shape | undefined, string, string, unknown][] = [
    [discount, '{"rebate":5}', "/rebate", {}],
    [discount, '{"rebate":null}', "/rebate", {}],
    [nested, '{"a":[{"rebate":5}]}', "/a/0/rebate", { a: [{}] }],
    [zodDiscount, '{"rebate":5}', "/rebate", { discount: 0 }],
    [field.array(z.array(zodDiscount)), '[[{"rebate":5}]]', "/0/0/rebate", [[{ discount: 0 }]]],
    [undefined, '{"amount":5}', "/amount", null],
    [undefined, "5", "", null],
  ];
  for (const [shape, text, path, ignoring] of cases) {
    const refusal = { name: "DecodeError", field: path, message: /not declared.*extra: "ignore"/ };
    assert.throws(() => parse(shape, text), refusal, text);
    assert.deepEqual(parse(shape, text, "ignore"), ignoring, text);
  }
  assert.equal(parse(undefined, "{}"), null);
  assert.deepEqual(parse(z.looseObject({}), '{"a":1}'), { a: 1 });
  // @ts-expect-error the only value is "ignore"
  assert.throws(() => defineEvents({ A: { extra: "allow" } }), InvalidError);
});

test("a declaration that ignores undeclared fields does not append them", async () => {
  const client = new Firn(addresses, { events: defineEvents({ A: { extra: "ignore" } }) });
  // @ts-expect-error it has no data
  await assert.rejects(client.append("extra-1", [{ type: "A", data: { a: 1 } }]), InvalidError);
});

test("a state with a misspelt field is refused, unless the call ignores it", async () => {
  const stream = "rebate-1";
  await untyped.append(stream, [{ type: "A", data: { discuont: 5 } }]);
  const merged = { fold: "merge", shape: field.object({ discount: field.optional(field.number) }) };
  const refusal = { name: "DecodeError", stream, field: "/discuont" };
  await assert.rejects(firn.state(stream, merged), refusal);
  await assert.rejects(
    firn.decide(merged, { stream }, () => assert.fail("it has decided")),
    refusal,
  );
  const ignoring = { ...merged, extra: "ignore" } as const;
  assert.deepEqual((await firn.state(stream, ignoring)).state, {});
  await firn.decide(ignoring, { stream }, (state) => {
    assert.deepEqual(state, {});
    return [];
  });
});

test("read, follow, work and decide give declared types", async () => {
  const text = '{"lines":[{"price":10.25,"count":1},{"price":10.50,"count":2.0}]}';
  await untyped.append("same-1", [{ type: "Issued", data: parseJson(text) }]);
  const seen: Bill[] = await all(firn.read({ stream: "same-1" }));
  const first = (await firn.follow({ stream: "same-1" }).next()).value;
  if (first?.kind === "event") seen.push(first.event);
  const done = new AbortController();
  await firn.declareGroup("same", { category: "same" });
  await firn.work("same", (event) => seen.push(event) && done.abort(), { signal: done.signal });
  const collect = { initial: () => 0, evolve: (_: number, event: Bill) => seen.push(event) };
  await firn.decide(collect, { stream: "same-1" }, () => []);

  const lines = [
    { price: new Decimal("10.25"), count: 1 },
    { price: new Decimal("10.50"), count: 2 },
  ];
  assert.deepEqual(
    seen.map((event) => event.type === "Issued" && event.data.lines),
    [lines, lines, lines, lines],
  );
});

test("a misspelt type or field is refused by the compiler, and before it is sent", async () => {
  const lines: [] = [];
  const stream = "wrong-1";
  const refused = [
    // @ts-expect-error the type
    () => firn.append(stream, [{ type: "Payd", data: { cents: 1n } }]),
    // @ts-expect-error a field
    () => firn.append(stream, [{ type: "Paid", data: { cent: 1n } }]),
    // @ts-expect-error an optional field
    () => firn.append(stream, [{ type: "Issued", data: { lines, notes: "" } }]),
    // @ts-expect-error a field's type
    () => firn.append(stream, [{ type: "Paid", data: { cents: "1" } }]),
    // @ts-expect-error it has no data
    () => firn.append(stream, [{ type: "Closed", data: { a: 1 } }]),
    // @ts-expect-error in a schedule
    () => firn.append(stream, [{ schedule: "k", due: "1h", events: [{ type: "Close" }] }]),
    // @ts-expect-error in a decision
    () => firn.decide(paid, { stream }, () => [{ type: "Close" }]),
    // The compiler does not look for extra fields in what a function returns.
    () => firn.decide(paid, { stream }, () => [{ type: "Issued", data: { lines, notes: "" } }]),
    () => firn.append(stream, [{ type: "Paid", data: { cents: 1n }, schema: 1 }]),
  ];
  for (const call of refused) await assert.rejects(call, { name: "InvalidError", stream });
  await assert.rejects(untyped.stream(stream), { kind: "not-found" });

  // @ts-expect-error in a filter
  firn.read({ types: ["Payd"] });
  // @ts-expect-error in a query
  firn.follow({ query: [{ types: ["Payd"] }] });
  // @ts-expect-error in a condition
  await firn.append("wrong-2", [{ type: "Closed", unlessHas: ["Payd"] }]);
  // @ts-expect-error the fields need field.object
  assert.throws(() => defineEvents({ A: { data: { a: field.string } } }), InvalidError);
  // @ts-expect-error the version is called schema
  assert.throws(() => defineEvents({ A: { version: 2 } }), InvalidError);
});

test("a new event is not upcast again, also if it is scheduled", async () => {
  const steps = [{ type: "Paid", from: 1, to: 2, jq: ".cents *= 100" }];
  await firn.declareUpcaster("cents", { category: "cents", steps });
  await untyped.append("cents-1", [{ type: "Paid", data: { cents: 20 } }]);
  const event = { type: "Paid", data: { cents: 1990n } } as const;
  await firn.append("cents-1", [event, { schedule: "cents", due: 1, events: [event] }]);
  while ((await firn.schedule("cents")).state === "pending");
  assert.deepEqual(await dataOf(firn, "cents-1"), [{ cents: 2000n }, event.data, event.data]);
});

test("an untyped append is recognised when a client with declarations repeats it", async () => {
  const data = { note: "first", lines: [{ count: 1, price: new Decimal("1.50") }] };
  const before = [{ type: "Issued" as const, data }, { type: "Closed" as const }];
  const payment = { type: "Paid", data: { cents: 5n } } as const;
  await untyped.append("again-1", [...before, { ...payment, schema: 2 }], { commandId: "again" });
  const done = await firn.append("again-1", [...before, payment], { commandId: "again" });
  assert.equal(done.repeated, true);
});

test("a stored event that does not fit is an error that says where", async () => {
  const lines = [{ price: "SECRET", count: 1 }];
  const cases = [
    [
      { type: "Issued", data: { lines } },
      "/lines/0/price",
      /is a string, but is declared as a dec/,
    ],
    [{ type: "Issued" }, "", /the value is null/],
    [{ type: "Paid", data: { cents: 1 } }, undefined, /version 1, but 2 is declared; add an upc/],
    [{ type: "Closed", schema: 3 }, undefined, /version 3, but 1 is declared/],
    [{ type: "Other" }, undefined, /type is not declared/],
  ] as const;
  for (const [i, [event, path, message]] of cases.entries()) {
    const stream = `misfit-${i}`;
    await untyped.append(stream, [{ type: "Closed" }, event]);
    const error = { name: "DecodeError", stream, revision: 1, type: event.type, field: path };
    await assert.rejects(all(firn.read({ stream })), { ...error, message });
    await assert.rejects(all(firn.follow({ stream })), error);
    await assert.rejects(
      firn.decide(paid, { stream }, () => assert.fail("it has decided")),
      error,
    );
  }
  await assert.rejects(all(firn.read({ stream: "misfit-0" })), (error: Error) => {
    assert.match(error.message, /^the event Issued at revision 1 of "misfit-0": \/lines\/0\/price/);
    return !error.message.includes("SECRET");
  });
  assert.equal((await all(firn.read({ stream: "misfit-4", types: ["Closed"] }))).length, 1);
});

test("a stored command is found although its stream no longer fits", async () => {
  await untyped.append("done-1", [{ type: "Other" }]);
  await untyped.append("done-1", [{ type: "Other" }], { commandId: "done" });
  const done = await firn.decide(paid, { stream: "done-1", commandId: "done" }, () => []);
  assert.equal(done.repeated, true);
});

test("a worker retries an event that does not fit, and gets none with a fault", async () => {
  const steps = [{ type: "Paid", from: 1, to: 2, jq: ".cents |= tonumber" }];
  await firn.declareUpcaster("job", { category: "job", steps });
  await untyped.append("job-1", [{ type: "Paid", data: { cents: "x" } }]);
  await untyped.append("job-2", [{ type: "Other" }]);
  await assert.rejects(all(firn.read({ stream: "job-1" })), ProgramError);
  await assert.rejects(firn.follow({ stream: "job-1" }).next(), ProgramError);

  await firn.declareGroup("job", { category: "job", retryMin: 1, maxAttempts: 2 });
  const errors: string[] = [];
  const done = new AbortController();
  const onError = (error: unknown) => errors.push((error as Error).name) === 2 && done.abort();
  await firn.work("job", () => assert.fail("handled"), { onError, signal: done.signal });
  assert.deepEqual(errors, ["DecodeError", "DecodeError"]);
});

test("an erased event is read if its replacements fit", async () => {
  const replace = (replace: object) => ({
    category: "person",
    personal: [{ type: "Named", subject: "person", replace }],
  });
  for (const n of [1, 2]) {
    const data = { name: "Ann", phone: "1" };
    await firn.append(`person-${n}`, [{ type: "Named", data, tags: [`person:${n}`] }]);
  }
  await firn.declareUpcaster("person", replace({ "/name": "", "/phone": null }));
  await firn.erase({ subject: "person:1" });
  assert.deepEqual(await dataOf(firn, "person-1"), [{ name: "", phone: null }]);
  const accept = [
    "personal:subject/person:no-personal-rule-covers-/phone-Named-category-person-any-longer",
    "personal:subject/person:erasure-leave-/phone-stored-event",
  ];
  await firn.declareUpcaster("person", replace({ "/name": null }), { accept });
  await firn.erase({ subject: "person:2" });
  await assert.rejects(dataOf(firn, "person-2"), { field: "/name", message: /is erased/ });
});

test("bytes and times come back as they were appended", async () => {
  const Seen = { data: field.object({ at: field.time }) };
  const client = new Firn(addresses, {
    events: defineEvents({ Seen, Scanned: { data: field.bytes } }),
  });
  const data = { at: "2026-03-01T12:00:00.123456Z" };
  await untyped.append("seen-1", [{ type: "Seen", data }]);
  for await (const event of client.read({ stream: "seen-1" })) {
    assert.ok(event.type === "Seen" && event.data.at instanceof Date);
    await client.append("seen-2", [{ type: "Seen", data: event.data }]);
  }
  await client.append("seen-2", [{ type: "Scanned", data: Uint8Array.of(255) }]);
  assert.deepEqual(await dataOf(untyped, "seen-2"), [data, Uint8Array.of(255)]);
});

test("a Standard Schema gets plain numbers, and must read back what is appended", async () => {
  const priced = z.object({ price: z.number().positive(), tags: z.array(z.string()).default([]) });
  assert.deepEqual(parse(priced, '{"price":10.50}'), { price: 10.5, tags: [] });
  assert.throws(() => parse(priced, '{"price":0.1000000000000000001}'), { field: "/price" });
  assert.throws(() => parse(field.object({ a: priced }), '{"a":{"price":1,"tags":[1]}}'), {
    field: "/a/tags/0",
  });
  const slow = z.string().refine(async () => true);
  assert.throws(() => parse(slow, '""'), /asynchronously/);

  const client = new Firn(addresses, {
    events: defineEvents({
      Priced: { data: priced },
      Scaled: { data: z.number().transform((n) => n / 100) },
      Dated: { data: z.date() },
    }),
  });
  await client.append("zod-1", [{ type: "Priced", data: { price: 1.5, tags: [] } }]);
  const refused = [
    client.append("zod-1", [{ type: "Priced", data: { price: -1, tags: [] } }]),
    // @ts-expect-error the schema types the event
    client.append("zod-1", [{ type: "Priced", data: { price: 1, tags: [], prize: 1 } }]),
    client.append("zod-1", [{ type: "Scaled", data: 5 }]),
    client.append("zod-1", [{ type: "Dated", data: new Date() }]),
  ];
  await Promise.all(refused.map((append) => assert.rejects(append, InvalidError)));
  assert.deepEqual(await dataOf(client, "zod-1"), [{ price: 1.5, tags: [] }]);
});

test("fields keep big integers, digits and microseconds beside a Standard Schema", async () => {
  const data = field.object({
    n: field.bigint,
    sum: field.decimal,
    at: field.time,
    by: z.string(),
  });
  const client = new Firn(addresses, { events: defineEvents({ A: { data } }) });
  const at = parseTime("2026-03-01T12:00:00.123456Z");
  const given = { n: 5n, sum: new Decimal("1.10"), at, by: "Ann" };
  await client.append("mixed-1", [{ type: "A", data: given }]);
  const [read] = await dataOf(client, "mixed-1");
  assert.deepEqual(read, given);
  assert.match(stringifyJson(read), /1\.10,.*\.123456Z/);
  // @ts-expect-error a decimal is read from a string, but not appended as one
  const text = client.append("mixed-1", [{ type: "A", data: { ...given, sum: "1.10" } }]);
  await assert.rejects(text, InvalidError);
});

test("states and rows have the types of their shapes", async () => {
  const columns = { total: "decimal", n: "integer", lines: "json" };
  await firn.declareView("sums", { category: "sum", columns }, { wait: true });
  await untyped.append([
    { stream: "sum-1", type: "A", data: parseJson('{"total":10.25,"n":1,"lines":[1.5]}') },
    { stream: "sum-2", type: "A", data: parseJson('{"n":9007199254740993,"lines":[1.50]}') },
  ]);
  const shape = field.object({
    total: field.nullable(field.decimal),
    n: field.bigint,
    lines: field.array(field.decimal),
  });
  const want = [
    { total: new Decimal("10.25"), n: 1n, lines: [new Decimal("1.5")] },
    { total: null, n: 9007199254740993n, lines: [new Decimal("1.50")] },
  ];
  const select = "SELECT * FROM sums ORDER BY _key";
  const rows = await firn.sql(select, [], { shape });
  assert.deepEqual(rows, want);
  assert.equal(rows[0]?.n satisfies bigint | undefined, 1n);
  assert.equal(rows.views.sums?.failed, 0);
  for await (const watched of firn.watch(select, [], { shape })) {
    assert.deepEqual(watched, want);
    break;
  }
  assert.deepEqual((await firn.state("sum-1", { shape })).state, want[0]);

  const small = field.object({ n: field.integer });
  await assert.rejects(firn.sql(select, [], { shape: small }), { field: "/n", message: /^row 1/ });
  await assert.rejects(firn.state("sum-2", { shape: small }), { stream: "sum-2", revision: 0 });
  await assert.rejects(firn.sql("SELECT n, lines FROM sums", [], { shape }), { field: "/total" });
});

test("given converts and checks as a client does", async () => {
  const past: Bill[] = [1n, 2n].map((cents) => ({ type: "Paid", data: { cents } }));
  const repay = (cents: bigint): Bill[] => [{ type: "Paid", data: { cents } }];
  await given(paid, past, { events }).when(repay).expect(repay(3n));
  await given({ ...paid, last: true }, past, { events })
    .when(repay)
    .expect(repay(2n));
  await given(paid, [], { events })
    .when(() => [{ type: "Issued", data: { lines: [], notes: "" } }])
    .throws(/\/notes is not declared/);
});

test("a handler reads the occurrence of a declared event, and does not pass it on", async () => {
  const stream = "tick-1";
  const due = parseTime("2020-01-01T00:00:00.000007Z");
  const until = parseTime("2020-01-01T00:00:02.000007Z");
  const ticks: Bill[] = [{ type: "Paid", data: { cents: 1n } }];
  await firn.append(stream, [{ schedule: "tick", every: 1000, due, until, events: ticks }]);
  await firn.declareGroup("ticks", { stream, types: ["Paid"] });
  const done = new AbortController();
  const handler = async () => {
    done.abort();
    await firn.append(stream, [{ type: "Closed" }]);
  };
  await firn.work("ticks", handler, { signal: done.signal });
  const occurrences = (await all(firn.read({ stream }))).map(occurrenceOf);
  assert.deepEqual(occurrences, [{ due: until, missed: 2, firstDue: due }, undefined]);
  assert.equal(occurrenceOf({ metadata: { $occurrence: { due: "soon" } } }), undefined);

  const refused = (write: Write<Bill>) =>
    assert.rejects(firn.append(stream, [write]), InvalidError);
  // @ts-expect-error cron needs a time zone
  await refused({ schedule: "a", cron: "0 0 * * *", events: ticks });
  // @ts-expect-error there is one rule
  await refused({ schedule: "a", every: "1h", cron: "0 0 * * *", timeZone: "UTC", events: ticks });
  // @ts-expect-error only a recurring schedule ends
  await refused({ schedule: "a", due, until, events: ticks });
  await refused({ schedule: "a", due, every: 0, events: ticks });
  await refused({ schedule: "a", every: "1h", until: new Date(Number.NaN), events: ticks });
});

test("a doomed schedule warns", async () => {
  const kinds: string[] = [];
  const client = new Firn(addresses, { events, onWarning: ({ kind }) => kinds.push(kind) });
  await client.decide(paid, { stream: "doomed-1" }, () => [
    { type: "Closed" },
    { schedule: "doomed", due: "1h", events: [{ type: "Closed", unlessHas: ["Closed"] }] },
    { schedule: "sound", every: "1h", events: [{ type: "Closed", unlessHas: ["Paid"] }] },
  ]);
  assert.deepEqual(kinds, ["doomed_schedule"]);
});

test("a schedule takes dates, and warns of short months", async () => {
  const kinds: string[] = [];
  const client = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
  const fee = { timeZone: "Asia/Tokyo", events: [{ stream: "fee-1", type: "Due" }] };
  const done = await client.append([
    { ...fee, schedule: "last", cron: "0 6 30L * *", due: "2999-02-28", until: "2999-02-28" },
    { ...fee, schedule: "short", cron: "0 6 30 * *" },
  ]);
  assert.equal(done.schedules[0]?.due?.toISOString(), "2999-02-27T21:00:00.000Z");
  assert.deepEqual(kinds, ["schedule"]);
});

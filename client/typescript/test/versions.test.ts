// Types with several versions. client/scenarios/versions.json has what needs a server.

import assert from "node:assert/strict";
import { test } from "node:test";
import { type Decider, defineEvents, type EventOf, field, type NewEvent } from "@firndb/client";
import { given } from "@firndb/client/testing";

const amount = field.object({ amount: field.integer });
const cents = field.object({ cents: field.integer });
const events = defineEvents({
  Credited: { versions: { 1: { data: amount }, 3: { data: cents, extra: "ignore" } } },
  Closed: { versions: { "1": {}, "2": { data: field.string } } },
});
type Wallet = EventOf<typeof events>;

const balance: Decider<number, Wallet> = {
  initial: () => 0,
  evolve(sum, event) {
    if (event.type === "Closed") return 0;
    // @ts-expect-error only one version has the field
    void event.data.cents;
    return sum + (event.schema === 1 ? event.data.amount : event.data.cents);
  },
};
const old: Wallet = { type: "Credited", schema: 1, data: { amount: 5 } };

test("a decider tells the versions apart", async () => {
  const past: Wallet[] = [
    { type: "Closed", schema: 1 },
    old,
    { type: "Credited", schema: 3, data: { cents: 2 } },
  ];
  await given(balance, past, { events })
    .when((sum) => [{ type: "Closed", schema: 2, data: `at ${sum}` }])
    .expect([{ type: "Closed", schema: 2, data: "at 7" }]);
});

test("a new event names a declared version, and has its shape", () => {
  const refused = (event: NewEvent<Wallet>, message: RegExp) =>
    assert.throws(() => events.stamp(event), { kind: "invalid", message });
  // @ts-expect-error there is no default
  refused({ type: "Credited", data: { cents: 1 } }, /no schema version.*set schema to/);
  // @ts-expect-error the version is not declared
  refused({ type: "Credited", schema: 2, data: { cents: 1 } }, /2, but 1 and 3 are declared/);
  // @ts-expect-error the data is of the other version
  refused({ type: "Credited", schema: 1, data: { cents: 1 } }, /correct the data/);
});

test("declaring another version does not change what is sent", () => {
  const before = defineEvents({ Credited: { data: amount } });
  assert.deepEqual(events.stamp(old), before.stamp({ type: old.type, data: old.data }));
});

test("each version is read by its own declaration", () => {
  const stored = { stream: "a-1", revision: 0, position: 1, id: "", time: new Date(), tags: [] };
  const parse = (schema: number, data: object) =>
    events.parse({ ...stored, metadata: null, type: "Credited", schema, data }).data;
  assert.deepEqual(parse(3, { cents: 1, note: "" }), { cents: 1 });
  assert.throws(() => parse(0, { amount: 1, note: "" }), { field: "/note" });
  assert.throws(() => parse(2, {}), /add an upcaster, or declare version 2 too/);
  assert.throws(() => parse(4, {}), /declare version 4 too.*before an upcaster or a writer/);
});

test("wrong versions are refused when they are declared", () => {
  const cases: [object, RegExp][] = [
    [{ versions: {} }, /no valid versions/],
    [{ versions: [{ data: amount }] }, /no valid versions/],
    [{ versions: { 1: amount } }, /no valid versions/],
    [{ versions: { 0: {} } }, /schema version 0/],
    [{ versions: { v1: {} } }, /schema version v1/],
    [{ versions: { 1: { schema: 2 } } }, /version 1 of A is declared with schema/],
    [{ versions: { 1: {} }, schema: 1 }, /declared with schema; it has versions/],
  ];
  for (const [A, message] of cases) assert.throws(() => defineEvents({ A }), message);
});

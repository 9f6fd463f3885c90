// generated.ts is what `firn types` makes of client/scenarios/types.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import {
  ConstraintError,
  Decimal,
  DecodeError,
  defineEvents,
  field,
  parseJson,
  stringifyJson,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import {
  constraints,
  events,
  folds,
  groups,
  Money,
  OrdersRow,
  ordersFrom,
  type Placed,
  type Store,
  summary,
} from "./generated.js";
import { all, inCheckout } from "./helpers.js";

const definitions = inCheckout("client/scenarios/types");
const server = await startFirn({ definitions, events });
const firn: Store = server.firn;
after(() => server.stop());

const at = new Date("2026-03-01T12:00:00Z");
const euros = (amount: string) => ({ amount: new Decimal(amount), currency: "EUR" }) as const;
const placed: Placed = {
  id: "0199c82c-c000-7000-8000-000000000001",
  from: "ann",
  date: "2026-03-01",
  at,
  total: euros("1.000000000000000001"),
  lines: [{ "unit-price": euros("0.10"), weight: 1.5 }],
  payment: { kind: "card", number: 9007199254740993n },
  note: null,
  reference: "007",
  ["__proto__"]: 1,
};
await firn.append("order-1", [{ type: "Placed", data: placed }]);

test("the module is up to date", () => {
  const module = inCheckout("client/typescript/test/generated.ts");
  const args = ["types", definitions, "--out", module, "--check"];
  assert.equal(String(execFileSync(process.env.FIRN_BIN ?? "firn", args)), "");
});

test("events pass their schemas, and come back as they were", async () => {
  const more = [
    { type: "order.paid", schema: 2, data: { cents: 5 }, stream: "order-1" },
    { type: "Closed", data: {}, stream: "order-1" },
    { type: "Closed", data: { reason: "moved" }, stream: "wallet-1" },
  ] as const;
  await firn.append(more);
  const read = (await all(firn.read())).map((event) => event.data);
  assert.deepEqual(read, [placed, ...more.map((event) => event.data)]);
});

test("null and no field stay apart, and a union keeps its option", async () => {
  const changes = [{}, { phone: null, anything: null }, { result: { error: "none" } }];
  await firn.append(
    "contact-1",
    changes.map((data) => ({ type: "Changed", data })),
  );
  const read = await all(firn.read({ stream: "contact-1" }));
  assert.deepEqual(
    read.map((event) => event.data),
    changes,
  );
});

test("a fold gives its state, and a constraint its name", async () => {
  const { state } = await firn.state("order-1", folds.orderTotal);
  assert.deepEqual([state.from, state.total.digits], ["ann", "1.000000000000000001"]);
  const decided = firn.decide(folds.orderTotal, { stream: "order-2" }, (initial) => [
    { type: "Placed", data: { ...placed, total: euros(`-1${initial.total}`) } },
  ]);
  await assert.rejects(
    decided,
    (error) =>
      error instanceof ConstraintError && error.constraint.name === constraints.notNegative,
  );
});

test("a query takes its arguments, and gives typed rows", async () => {
  const query = ordersFrom({ from: ["ann", "bob"], since: null, least: new Decimal(1) });
  const first = new Decimal("1.50");
  const expected = [{ id: "order-1", total: placed.total.amount, at, weight: 1.5, first }];
  assert.deepEqual(await firn.rows(query, { failOnWarning: true }), expected);
  assert.deepEqual(await firn.rows(query, { at: "start" }), []);
  for await (const rows of firn.watchRows(query)) {
    assert.deepEqual(rows, expected);
    break;
  }
  const [row] = await firn.sql("SELECT * FROM orders", [], { shape: OrdersRow });
  assert.deepEqual([row?._key, row?.open], ["order-1", true]);
});

test("a computed column has the type of its statement, whatever its values are", async () => {
  assert.deepEqual(await firn.rows(summary()), [
    {
      "count(*)": 1,
      third: new Decimal("0.333333333333333333"),
      total: placed.total.amount,
      latest: "2026-03-01T12:00:00.000000Z",
      any: 1,
      raw: new Uint8Array([1]),
      text: `\`\${a}\` """ \\n\n`,
    },
  ]);
  const shape = field.object({ open: field.boolean });
  const union = "SELECT * FROM (SELECT 0 AS open UNION SELECT open FROM orders) ORDER BY 1";
  assert.deepEqual(await firn.sql(union, [], { shape }), [{ open: false }, { open: true }]);
  await assert.rejects(firn.sql("SELECT 2 AS open", [], { shape }), DecodeError);
});

test("a union names the field of the shape that came closest", async () => {
  const either = field.union(field.string, field.object({ n: field.integer }));
  const shape = field.object({ value: either });
  await assert.rejects(firn.sql(`SELECT json('{"n":"1"}') AS value`, [], { shape }), {
    field: "/value/n",
  });
});

test("a shape parses JSON from elsewhere", () => {
  assert.deepEqual(Money.parse({ amount: 1.5, currency: "EUR" }), euros("1.5"));
  const message = "the data: /tip is not declared; correct it";
  assert.throws(() => Money.parse({ ...euros("1"), tip: 1 }), { name: "DecodeError", message });
});

/** It only has to compile. */
export async function misspellings() {
  // @ts-expect-error
  await firn.append("order-1", [{ type: "Placed", data: { ...placed, nte: "" } }]);
  // @ts-expect-error
  await firn.state("order-1", { fold: "order-totl" });
  // @ts-expect-error
  await firn.decide({ fold: "order-totl" }, { stream: "order-1" }, () => []);
  // @ts-expect-error
  await firn.work("mail-byer", () => {});
  // @ts-expect-error
  (await firn.state("order-1", folds.orderTotal)).state.totl;
  // @ts-expect-error
  (await firn.rows(summary()))[0]?.totl;
  // @ts-expect-error
  ordersFrom({ from: "ann", since: null, least: new Decimal(1) });
  await firn.work(groups.mailBuyer, () => {});
}

test("a request must have the declared types, which a stored event need not", () => {
  const shape = field.typeless(
    field.object({ n: field.anyInteger, x: field.optional(field.double) }),
  );
  for (const body of ['{"n":9007199254740993}', '{"n":1,"x":1e400}', "5"]) {
    assert.throws(() => shape.parse(parseJson(body)), DecodeError);
  }
  assert.deepEqual(shape.parse(parseJson('{"n":1e2,"x":0.10000000000000001}')), { n: 100, x: 0.1 });
});

test("only a double keeps the sign of its zero", () => {
  const data = field.object({ n: field.integer, xs: field.array(field.double) });
  const event = { stream: "a-1", type: "A", data: { n: -0, xs: [0, -0] } };
  assert.equal(
    stringifyJson(defineEvents({ A: { data } }).stamp(event).data),
    '{"n":0,"xs":[0,-0.0]}',
  );
});

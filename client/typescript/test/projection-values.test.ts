// What a handler gets from the client reaches PostgreSQL whole.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import {
  Decimal,
  defineEvents,
  Firn,
  field,
  type Infer,
  parseJson,
  parseTime,
  stringifyJson,
} from "@firndb/client";
import { Projection } from "@firndb/client/projection";
import { startFirn } from "@firndb/client/testing";
import pg from "pg";

const { addresses, stop } = await startFirn();
const schema = `t${randomUUID().replaceAll("-", "")}`;
const pool = new pg.Pool({ options: `-c search_path=${schema} -c TimeZone=UTC` });
await pool.query(`CREATE SCHEMA ${schema}`);
after(() => Promise.all([stop(), pool.end()]));

const long = "12345678901234567890.1234567890";
const big = "9007199254740993";
const at = "2026-03-01T12:00:00.123456Z";
const stored = `{"total":19.90,"count":${big},"at":"${at}","parts":[${long},20]}`;
const Billed = field.object({
  total: field.decimal,
  count: field.bigint,
  at: field.time,
  parts: field.array(field.decimal),
});
const untyped = new Firn(addresses);
const typed = new Firn(addresses, { events: defineEvents({ Billed: { data: Billed } }) });
await untyped.append("bill-1", [{ type: "Billed", data: parseJson(stored) }]);

type Bill = { time: Date; data: Infer<typeof Billed> };
type Send = (tx: pg.PoolClient, text: string, values: unknown[]) => Promise<unknown>;

/** Projects a value into a column, and returns it as text. */
async function store(
  column: string,
  value: (event: Bill) => unknown,
  firn = typed as unknown as Firn,
  send: Send = (tx, text, values) => tx.query(text, values),
): Promise<string> {
  const projection = new Projection(firn, pool, {
    name: "kept",
    category: "bill",
    tables: ["kept"],
    attempts: 1,
    inPlace: true,
    on: {
      Billed: (tx, event) =>
        send(tx, "INSERT INTO kept VALUES ($1)", [value(event as unknown as Bill)]),
    },
  });
  await pool.query(`DROP TABLE IF EXISTS kept; CREATE TABLE kept (v ${column})`);
  await projection.rebuild();
  return (await pool.query("SELECT v::text FROM kept")).rows[0].v;
}

test("numbers keep their digits", async () => {
  for (const firn of [undefined, untyped]) {
    for (const column of ["numeric", "text", "jsonb"]) {
      assert.equal(await store(column, ({ data }) => data.total, firn), "19.90");
      assert.equal(await store(column, ({ data }) => data.count, firn), big);
    }
    assert.equal(await store("bigint", ({ data }) => data.count, firn), big);
    assert.equal(await store("bigint[]", ({ data }) => [data.count], firn), `{${big}}`);
    assert.equal(await store("numeric[]", ({ data }) => data.parts, firn), `{${long},20}`);
  }
  const { rows } = await pool.query("SELECT $1::numeric AS total", [new Decimal("19.90")]);
  assert.deepEqual(rows, [{ total: "19.90" }], "outside a handler");
});

test("data is stored as it was appended", async () => {
  const normal = (await pool.query("SELECT $1::jsonb::text AS v", [stored])).rows[0].v;
  for (const firn of [undefined, untyped]) {
    assert.equal(await store("json", ({ data }) => data, firn), stored);
    assert.equal(await store("text", ({ data }) => data, firn), stored);
    assert.equal(await store("jsonb", ({ data }) => data, firn), normal);
  }
  assert.equal(await store("json[]", ({ data }) => [{ n: data.total }]), '{"{\\"n\\":19.90}"}');
});

test("an array or a string is JSON only through stringifyJson", async () => {
  for (const value of [[new Decimal("19.90")], [], "text"]) {
    await assert.rejects(
      store("jsonb", () => value),
      /pass stringifyJson\(value\)/,
    );
    assert.equal(await store("json", () => stringifyJson(value)), stringifyJson(value));
  }
  assert.equal(await store("numeric[]", () => []), "{}");
});

test("times keep their microseconds in each zone and century", async (t) => {
  const former = process.env.TZ;
  t.after(() => {
    if (former === undefined) delete process.env.TZ;
    else process.env.TZ = former;
  });
  const timeOf = (text: string) => parseTime(`${text.replace(" ", "T")}Z`);
  for (const zone of ["UTC", "Europe/Berlin", "America/St_Johns", "Africa/Accra"]) {
    process.env.TZ = zone;
    for (const day of ["2026-03-01", "1850-01-01", "0050-12-31"]) {
      const text = `${day} 23:59:59.000001`;
      assert.equal(await store("timestamptz", () => timeOf(text)), `${text}+00`, zone);
    }
    const last = await store("timestamptz", () => timeOf("2026-12-31 23:59:59.999999999"));
    assert.equal(last, "2026-12-31 23:59:59.999999+00");
    const first = await store("timestamptz", () => timeOf("0000-06-01 00:00:00.000001"));
    assert.equal(first, "0001-06-01 00:00:00.000001+00 BC");
  }
  process.env.TZ = "Europe/Berlin";
  assert.equal(await store("timestamp", ({ data }) => data.at), "2026-03-01 13:00:00.123456");
  assert.equal(await store("text", ({ data }) => data.at), "2026-03-01T13:00:00.123456+01:00");
  const array = await store("timestamptz[]", ({ data }) => [data.at, null]);
  assert.equal(array, '{"2026-03-01 12:00:00.123456+00",NULL}');

  let recorded = "";
  await store("timestamptz", ({ time }) => {
    recorded = JSON.parse(stringifyJson(time));
    return time;
  });
  assert.equal((await pool.query("SELECT FROM kept WHERE v = $1", [recorded])).rowCount, 1);
});

test("each form of a query has exact values, and the caller's stay as they are", async () => {
  class Statement {
    constructor(
      readonly parts: string[],
      readonly values: unknown[],
    ) {}
    get text() {
      return this.parts.join("");
    }
  }
  const withCallback = (call: (done: (error: Error) => void) => void) =>
    new Promise<void>((resolve, reject) => call((error) => (error ? reject(error) : resolve())));
  const forms: Send[] = [
    (tx, text, values) => tx.query(Object.freeze({ text, values })),
    (tx, text, values) => tx.query({ text }, values),
    (tx, text, values) => tx.query(new Statement([text], Object.freeze(values) as unknown[])),
    (tx, text, values) => withCallback((done) => tx.query(text, values, done)),
    (tx, text, values) => withCallback((done) => tx.query({ text, values }, done)),
  ];
  for (const send of forms) {
    assert.equal(await store("json", ({ data }) => data, undefined, send), stored);
  }
});

test("what pg could already send is unchanged", async () => {
  assert.equal(await store("text", () => ({ toPostgres: () => "own" })), "own");
  assert.equal(await store("bytea", () => new Uint8Array([1])), "\\x01");
  assert.equal(await store("json", () => ({ toJSON: () => [1] })), "[1]");
  assert.equal(await store("text", () => null), null);
});

// One run of bench/compare: catch-up.js pg loop|runner. Prints seconds, the sum of the table, and kB.

import { defineEvents, type EventOf, Firn, field, type Recorded } from "@firndb/client";
import { Projection, type Tables } from "@firndb/client/projection";
import pg from "pg";

const events = defineEvents({ Posted: { data: field.object({ delta: field.integer }) } });
const firn = new Firn({ events });
const pool = new pg.Pool();

function setup(tx: pg.PoolClient, { balances }: Tables<"balances">) {
  return tx.query(`CREATE TABLE ${balances} (id TEXT PRIMARY KEY, balance BIGINT NOT NULL)`);
}

function Posted(
  tx: pg.PoolClient,
  { stream, data }: Recorded<EventOf<typeof events>>,
  { balances }: Tables<"balances">,
) {
  const text = `INSERT INTO ${balances} AS t VALUES ($1, $2)
    ON CONFLICT (id) DO UPDATE SET balance = t.balance + excluded.balance`;
  return tx.query({ name: balances, text, values: [stream, data.delta] });
}

async function loop(): Promise<void> {
  const tx = await pool.connect();
  const tables = { balances: "balances" };
  await setup(tx, tables);
  await tx.query("BEGIN");
  for await (const item of firn.follow({ category: "account" })) {
    if (item.kind === "event") await Posted(tx, item.event, tables);
    if (item.kind !== "checkpoint") continue;
    await tx.query(item.caughtUp ? "COMMIT" : "COMMIT; BEGIN");
    if (item.caughtUp) break;
  }
  tx.release();
}

const balances = new Projection(firn, pool, {
  name: "balances",
  category: "account",
  tables: ["balances"],
  setup,
  on: { Posted },
});

const began = performance.now();
await (process.argv[3] === "loop" ? loop() : balances.rebuild());
const seconds = (performance.now() - began) / 1000;
const { rows } = await pool.query("SELECT SUM(balance) FROM balances");
console.log(seconds, rows[0].sum, process.resourceUsage().maxRSS);
await pool.end();

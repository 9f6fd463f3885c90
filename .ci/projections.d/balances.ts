// Projects pgbench's history, as balances.py does: balances.js pg VERSION run|rebuild.

import { symlinkSync } from "node:fs";
import { defineEvents, Firn, field } from "@firndb/client";
import { Projection } from "@firndb/client/projection";
import pg from "pg";

const [, version, action] = process.argv.slice(2);
const names = ["accounts", "tellers", "branches"] as const;
const data = field.object({
  ids: field.array(field.integer),
  delta: field.integer,
  trap: field.optional(field.string),
});
const firn = new Firn({ events: defineEvents({ Posted: { data } }) });
const pool = new pg.Pool();

function stopIfFirst(trap: string): void {
  try {
    symlinkSync(String(process.pid), trap);
  } catch {
    return;
  }
  process.kill(process.pid, "SIGSTOP");
}

const balances = new Projection(firn, pool, {
  name: "balances",
  version: Number(version),
  category: process.env.CATEGORY,
  tables: names,
  takeover: "1s",
  async setup(tx, tables) {
    for (const table of Object.values(tables)) {
      await tx.query(`CREATE TABLE ${table} (id INTEGER PRIMARY KEY, balance BIGINT NOT NULL)`);
    }
  },
  on: {
    async Posted(tx, { data }, tables) {
      for (const [i, name] of names.entries()) {
        await tx.query(
          `INSERT INTO ${tables[name]} AS t VALUES ($1, $2)
           ON CONFLICT (id) DO UPDATE SET balance = t.balance + excluded.balance`,
          [data.ids[i], data.delta],
        );
      }
      if (data.trap) stopIfFirst(data.trap);
    },
  },
});

await (action === "rebuild" ? balances.rebuild() : balances.run());
await pool.end();

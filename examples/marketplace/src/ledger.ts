// A projection into PostgreSQL: a row for each movement of money, as the accountants want it.

import { Decimal, type Recorded } from "@firndb/client";
import { Projection, type Tables } from "@firndb/client/projection";
import type { Pool, PoolClient } from "pg";
import type { Store } from "./firn.gen.js";

export function ledger(firn: Store, pool: Pool) {
  return new Projection(firn, pool, {
    name: "ledger",
    category: "wallet",
    tables: ["ledger"],
    setup: (tx, { ledger }) =>
      tx.query(`CREATE TABLE ${ledger} (
        position BIGINT PRIMARY KEY, wallet TEXT, amount NUMERIC, booked TIMESTAMPTZ)`),
    on: {
      Credited: (tx, event, tables) => book(tx, event, tables, event.data.cents),
      Debited: (tx, event, tables) => book(tx, event, tables, -event.data.cents),
    },
  });
}

function book(tx: PoolClient, event: Recorded, { ledger }: Tables<"ledger">, cents: number) {
  const amount = new Decimal(`${cents}e-2`); // cents / 100 would make 19.9 of 19.90
  const row = [event.position, event.stream.slice("wallet-".length), amount, event.time];
  return tx.query(`INSERT INTO ${ledger} VALUES ($1, $2, $3, $4)`, row);
}

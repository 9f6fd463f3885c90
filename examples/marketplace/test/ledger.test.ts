// It needs a PostgreSQL at PGHOST, in which it makes a schema of its own.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import pg from "pg";
import { events, type Store } from "../src/firn.gen.js";
import { ledger } from "../src/ledger.js";
import { placeOrder } from "../src/orders.js";
import { deposit, openWallet } from "../src/wallets.js";

test("the ledger has each amount with its digits", async (t) => {
  const store = await startFirn({ definitions: "definitions", events });
  t.after(store.stop);
  const schema = `ledger_test_${process.pid}`;
  const pool = new pg.Pool({ options: `-c search_path=${schema}` });
  await pool.query(`CREATE SCHEMA ${schema}`);
  t.after(() => pool.query(`DROP SCHEMA ${schema} CASCADE`).finally(() => pool.end()));

  const firn: Store = store.firn;
  await openWallet(firn, "ann", {});
  await openWallet(firn, "bob", { shop: "Lamps" });
  await deposit(firn, { id: "pay_1", wallet: "ann", cents: 2500 });
  await placeOrder(firn, "1", { buyer: "ann", seller: "bob", item: "lamp", price: 1990 });
  await ledger(firn, pool).rebuild();

  const { rows } = await pool.query("SELECT wallet, amount FROM ledger ORDER BY position");
  assert.deepEqual(rows, [
    { wallet: "ann", amount: "25.00" },
    { wallet: "ann", amount: "-19.90" },
  ]);
});

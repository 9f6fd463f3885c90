import { Firn } from "@firndb/client";
import pg from "pg";
import { events } from "./firn.gen.js";
import { ledger } from "./ledger.js";

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());

const pool = new pg.Pool(); // uses PGHOST and the like
await ledger(new Firn({ events }), pool).run({ signal: stop.signal });
await pool.end();

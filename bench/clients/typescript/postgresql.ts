// An event store in a PostgreSQL table, through either driver, with prepared statements.

import { randomUUID } from "node:crypto";
import pg from "pg";
import postgres from "postgres";
import { type Count, type Placed, placed, type Store } from "./store.js";

type Row = Record<string, unknown>;
type Run = (statement: keyof typeof statements, values: unknown[]) => Promise<Row[]>;

/** A lone caller has a connection of its own, which saves it the pool's work. */
export type Driver = (url: string, connections: number) => Promise<Run>;

const columns = "position, stream, version, id, type, time, data";
const statements = {
  append: "INSERT INTO events (stream, version, id, type, data) VALUES ($1, $2, $3, $4, $5)",
  load: `SELECT ${columns} FROM events WHERE stream = $1 ORDER BY version`,
  page: `SELECT ${columns} FROM events WHERE position > $1 ORDER BY position LIMIT $2`,
  save: "INSERT INTO checkpoints VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET position = $2",
  query: "SELECT quantity, status FROM orders WHERE _key = $1",
};

export const pgDriver: Driver = async (connectionString, max) => {
  const db = max > 1 ? new pg.Pool({ connectionString, max }) : new pg.Client(connectionString);
  if (db instanceof pg.Client) await db.connect();
  return async (name, values) => (await db.query({ name, text: statements[name], values })).rows;
};

export const postgresDriver: Driver = async (url, max) => {
  const sql = postgres(url, { max });
  return (name, values) => sql.unsafe(statements[name], values as string[], { prepare: true });
};

export function postgresqlStore(run: Run): Store {
  const append = (stream: string, version: number) =>
    run("append", [stream, version, randomUUID(), "Placed", placed(stream)]);

  async function consume(wanted: number, pageSize: number, count: Count, checkpoint?: string) {
    let position: unknown = 0;
    for (let seen = 0; seen < wanted;) {
      const rows = await run("page", [position, Math.min(pageSize, wanted - seen)]);
      if (rows.length === 0) throw new Error(`the table has only ${seen} events`);
      for (const row of rows) count(eventOf(row).quantity);
      seen += rows.length;
      position = rows.at(-1)?.position;
      if (checkpoint) await run("save", [checkpoint, position]);
    }
  }

  return {
    append,
    async load(stream, count) {
      for (const row of await run("load", [stream])) count(eventOf(row).quantity);
    },
    async decide(stream) {
      const rows = await run("load", [stream]);
      const sum = rows.reduce((total, row) => total + eventOf(row).quantity, 0);
      await append(stream, Number(rows.at(-1)?.version ?? -1) + 1);
      return sum;
    },
    catchUp: (_, wanted, count) => consume(wanted, 1000, count),
    work: (group, wanted, count) => consume(wanted, 100, count, group),
    async query(key, count) {
      for (const row of await run("query", [key])) count(Number(row.quantity));
    },
  };
}

function eventOf(row: Row): Placed {
  const data = row.data as Placed;
  const fits =
    row.type === "Placed" &&
    typeof data.order === "string" &&
    typeof data.customer === "string" &&
    Number.isInteger(data.quantity) &&
    typeof data.price === "number" &&
    typeof data.note === "string";
  if (!fits) throw new Error(`the event at position ${row.position} is not a valid Placed`);
  return data;
}

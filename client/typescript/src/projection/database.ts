// Transactions on a pool of pg.

import type { Client, Pool, PoolClient } from "pg";
import { InvalidError } from "../errors.js";
import * as sql from "./statements.js";
import { withExactValues } from "./values.js";

const [aborted, idle, noCursor, locked] = ["25P02", "25P03", "34000", "55P03"]; // SQLSTATEs

const ended =
  "the transaction was rolled back, but the handler continued; throw the error, or put a statement that may fail into a savepoint";
const beginsOrEnds = /^\s*(begin|start|commit|end|abort|rollback(?!(\s+\w+)?\s+to\b))\b/i;

/** An ORM gives the driver's error as the cause of its own. */
function chainOf(error: unknown): unknown[] {
  const chain = new Set([error]);
  for (const link of chain) if (link instanceof Error && link.cause) chain.add(link.cause);
  return [...chain];
}

export function sqlState(error: unknown): unknown {
  return (chainOf(error).at(-1) as { code?: unknown } | undefined)?.code;
}

export function describe(error: unknown): string {
  const parts = chainOf(error).map((link) => {
    // A connection that was refused at several addresses has no message of its own.
    if (link instanceof AggregateError) return link.errors.join("; ");
    const detail = (link as { detail?: unknown } | undefined)?.detail; // of PostgreSQL
    return typeof detail === "string" ? `${link}: ${detail}` : String(link);
  });
  const hint =
    sqlState(error) === idle ? "; if a handler computes for so long, raise takeover" : "";
  const isBadJson = sqlState(error) === "22P02" && /\bjson/.test(parts.join()); // invalid text
  return parts.join(": ") + (isBadJson ? "; for JSON, pass stringifyJson(value)" : hint);
}

export function isLocked(error: unknown): boolean {
  return sqlState(error) === locked;
}

export function checkPool(pool: Pool): Pool {
  if (typeof pool?.totalCount === "number") return pool;
  throw new InvalidError(`the pool is a ${pool?.constructor?.name}; pass a Pool of the package pg`);
}

/** Commits after `work`, and rolls back after an error. */
export async function transact<R>(pool: Pool, work: (tx: Transaction) => Promise<R>): Promise<R> {
  const client = await pool.connect();
  const tx = new Transaction(client);
  let [lost, isBroken]: [unknown, boolean] = [undefined, false];
  const onError = (error: Error) => {
    lost ??= error; // without a listener, it would end the process
  };
  const onReady = ({ status }: { status: string }) => {
    tx.isOpen = status !== "I";
  };
  const { connection } = client as Partial<Client>; // pg-native has none
  client.on("error", onError);
  connection?.on("readyForQuery", onReady);
  try {
    await client.query("BEGIN");
    const result = await work(tx);
    await client.query("COMMIT");
    return result;
  } catch (error) {
    const cause = lost ?? error; // after the loss, pg says only that the client is not queryable
    await client.query("ROLLBACK").catch(() => {
      isBroken = true;
    });
    throw cause;
  } finally {
    client.release(isBroken);
    client.off("error", onError);
    connection?.off("readyForQuery", onReady);
  }
}

export class Transaction {
  /** As PostgreSQL last said. */
  isOpen = true;
  readonly #client: PoolClient;
  /** The handlers' queries that have not ended. */
  #running = 0;

  constructor(client: PoolClient) {
    this.#client = client;
  }

  async rows(text: string, ...values: unknown[]): Promise<unknown[][]> {
    return (await this.#client.query({ text, values, rowMode: "array" })).rows;
  }

  /** Returns whether the statement has changed a row. */
  async changes(text: string, ...values: unknown[]): Promise<boolean> {
    return (await this.#client.query(text, values)).rowCount === 1;
  }

  async exists(table: string): Promise<boolean> {
    return (await this.rows(sql.existsInPostgres, table)).length > 0;
  }

  /** Runs the application's code, which must neither commit nor use one of the views. */
  async lend(
    views: readonly string[],
    use: (client: PoolClient) => unknown,
    onLate: () => Promise<void>,
  ): Promise<void> {
    let [isLent, hasReturned] = [true, false];
    const query = (...args: [string | { text?: string }]) => {
      if (!isLent) {
        const error = new Error(
          "a query came after its handler had returned; await each query, and rebuild the projection",
        );
        if (!hasReturned) throw error; // after a failure, nothing is committed
        return onLate().then(() => Promise.reject(error)); // the error may end the process
      }
      // Any further statement would be committed on its own.
      if (!this.isOpen) throw new Error(ended);
      if (beginsOrEnds.test(typeof args[0] === "string" ? args[0] : (args[0]?.text ?? ""))) {
        throw new Error(
          "only the runner may begin or end the transaction of a projection; use a savepoint",
        );
      }
      const result: unknown = Reflect.apply(
        this.#client.query,
        this.#client,
        withExactValues(args),
      );
      return result instanceof Promise ? this.#track(result) : result;
    };
    await this.rows(sql.forbidCommit);
    try {
      await use(Object.assign(Object.create(this.#client), { query, release() {} }));
      hasReturned = true;
    } finally {
      isLent = false;
    }
    await this.check(sql.allowCommit);
    const [used] = views.length > 0 ? await this.rows(sql.selectUsed, views.join(" ")) : [];
    if (used) {
      throw new Error(`${used} is the view of the tables that serve; write \${tables.${used}}`);
    }
  }

  #track(query: Promise<unknown>): Promise<unknown> {
    const result = query.catch(async (error) => {
      await this.#client.query("").catch(() => {}); // pg gives the error before the state that follows
      throw error;
    });
    const end = () => this.#running--;
    this.#running++;
    result.then(end, end);
    return result;
  }

  /** The rest of a handler that is still at work could miss its transaction. */
  checkAwaited(): void {
    if (this.#running > 0)
      throw new Error("it returned before its query had ended; await each query");
  }

  /** Throws unless all that the handlers have done so far can be committed. */
  async check(statement = sql.checkOpen): Promise<void> {
    this.checkAwaited();
    await this.rows(statement).catch((error) => {
      throw sqlState(error) === aborted || sqlState(error) === noCursor ? new Error(ended) : error;
    });
  }
}

// The SQL views through which readers see the table set that serves.

import { sqlState, type Transaction } from "./database.js";
import { ProjectionError } from "./errors.js";
import * as sql from "./statements.js";

const refused = "FIRN1"; // a block refuses to drop a protection; only an operator can end that

interface Numbered {
  tables: readonly string[];
  number: number;
}

/** Creates the views of a set's tables, in place of the former ones. */
export async function show(tx: Transaction, former: readonly string[], set: Numbered) {
  for (const view of former) {
    if (!set.tables.includes(view)) await tx.rows(`DROP VIEW IF EXISTS "${view}"`);
  }
  for (const view of set.tables) {
    if (former.includes(view)) await run(tx, sql.replaceView.replaceAll("{view}", view), set);
    else await tx.rows(`CREATE VIEW "${view}" AS SELECT * FROM ${view}_${set.number}`);
  }
  await obeyPolicies(tx, set, { switches: true });
}

export function restrictTables(
  tx: Transaction,
  set: Numbered,
  { switches }: { switches: boolean },
) {
  return run(tx, sql.restrictTables.replaceAll("{switches}", String(switches)), set);
}

export function checkPolicies(tx: Transaction, names: readonly string[]): Promise<void> {
  return run(tx, sql.checkPolicies, { tables: names, number: 0 });
}

export function obeyPolicies(tx: Transaction, set: Numbered, { switches }: { switches: boolean }) {
  return run(tx, sql.obeyPolicies.replaceAll("{switches}", String(switches)), set);
}

/** Runs a block. Names of tables need no escaping. */
async function run(tx: Transaction, block: string, { tables, number }: Numbered): Promise<void> {
  try {
    await tx.rows(
      block.replaceAll("{tables}", tables.join(" ")).replaceAll("{number}", `${number}`),
    );
  } catch (cause) {
    if (sqlState(cause) !== refused) throw cause;
    throw new ProjectionError((cause as Error).message, { cause });
  }
}

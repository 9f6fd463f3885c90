// The SQL views through which readers see the table set that serves.

import { sqlState, type Transaction } from "./database.js";
import { selectGrants } from "./statements.js";

const otherColumns = "42P16"; // the view cannot be replaced, because its columns would change
const formerView = "firn_former_view";

/** Creates the views of a set's tables, in place of the former ones. */
export async function show(
  tx: Transaction,
  former: readonly string[],
  { tables, number }: { tables: readonly string[]; number: number },
): Promise<void> {
  for (const view of former) {
    if (!tables.includes(view)) await tx.rows(`DROP VIEW IF EXISTS "${view}"`);
  }
  for (const view of tables) {
    const definition = `VIEW "${view}" AS SELECT * FROM ${view}_${number}`;
    if (former.includes(view)) await replace(tx, view, definition);
    else await tx.rows(`CREATE ${definition}`);
  }
}

/** A view that is replaced keeps its privileges. One whose columns change gets a copy of them. */
async function replace(tx: Transaction, view: string, definition: string): Promise<void> {
  await tx.rows("SAVEPOINT firn_view");
  try {
    await tx.rows(`CREATE OR REPLACE ${definition}`);
    return;
  } catch (error) {
    if (sqlState(error) !== otherColumns) throw error;
  }
  await tx.rows("ROLLBACK TO SAVEPOINT firn_view");
  await tx.rows(`ALTER VIEW "${view}" RENAME TO ${formerView}`);
  await tx.rows(`CREATE ${definition}`);
  const grants = await tx.rows(selectGrants, formerView, `"${view}"`);
  for (const [grant] of grants) await tx.rows(String(grant));
  await tx.rows(`DROP VIEW ${formerView}`);
}

// The rows of firn_projections, and the transactions that change them.

import type { Pool } from "pg";
import { newId } from "../ids.js";
import { waitAtMost } from "../time.js";
import { type Transaction, transact } from "./database.js";
import type { Plan, Tables } from "./definition.js";
import { Moved, ProjectionError, SupersededError } from "./errors.js";
import type { Page, Stamp } from "./page.js";
import * as sql from "./statements.js";
import { obeyPolicies, restrictTables, show } from "./views.js";

export const noHistory = "00000000-0000-0000-0000-000000000000";
/** As the run of a set whose checkpoint the store has refused. */
export const lost = "other-history";
/** As the run of a set that may lack the writes of a late query. */
export const incomplete = "late-query";

// Only pg lets a query come late, so the other languages lack this statement.
const markIncomplete = "UPDATE firn_projections SET run = $1 WHERE name = $2 AND set_number = $3";
const markMaxMs = 1000; // a handler that waits for the mark may hold the row's lock

const ownObjects = {
  firn_projections: sql.createSets,
  firn_projections_serving: sql.createOneServes,
  firn_projections_failed: sql.createFailed,
  firn_projections_times: sql.createStamps,
};

/** One set of a projection's tables, its checkpoint, and the run that fills it. */
export interface TableSet {
  number: number;
  version: number;
  state: "building" | "serving" | "retired" | "in-place";
  tables: readonly string[];
  history: string;
  position: number;
  run: string;
  /** Goes up while the run is alive. */
  beat: number;
}

export function namesOf({ tables, state, number }: TableSet): Tables {
  const real = (table: string) => (state === "in-place" ? `"${table}"` : `${table}_${number}`);
  return Object.fromEntries(tables.map((table) => [table, real(table)]));
}

/** Returns the set that readers see. */
export function live(sets: TableSet[]): TableSet | undefined {
  return sets.find(({ state }) => state === "serving" || state === "in-place");
}

/** The table sets of a projection, as one run changes them. A lost race throws `Moved`. */
export class Sets {
  readonly run = newId();
  readonly #plan: Plan;
  readonly #name: string;
  readonly #pool: Pool;
  #lateSet: TableSet | undefined;
  #marking = Promise.resolve();

  constructor(plan: Plan, pool: Pool) {
    this.#plan = plan;
    this.#name = plan.name;
    this.#pool = pool;
  }

  /** The application may swallow the query's own error, so this run and later ones have to fail too. */
  onLateQuery(set: TableSet): Promise<void> {
    if (!this.#lateSet) this.#marking = this.#markIncomplete(set);
    this.#lateSet ??= set;
    return waitAtMost(this.#marking, markMaxMs);
  }

  /** Repeats the mark, which may have met a lock, or a row that was not committed yet. */
  async end(): Promise<void> {
    if (this.#lateSet) await this.#markIncomplete(this.#lateSet);
  }

  /** If it fails, the errors of the query and of the run still ask for a rebuild. */
  async #markIncomplete({ number }: TableSet): Promise<void> {
    const mark = (tx: Transaction) => tx.rows(markIncomplete, incomplete, this.#name, number);
    await this.transact(mark).catch(() => {});
  }

  checkNoLateQuery(found?: TableSet): void {
    if (!this.#lateSet && found?.run !== incomplete) return;
    throw new ProjectionError(
      `projection ${this.#name} has refused a query that came after its handler had returned, so its tables may lack writes; await each query, and rebuild the projection`,
    );
  }

  transact<R>(work: (tx: Transaction) => Promise<R>): Promise<R> {
    return transact(this.#pool, async (tx) => {
      await tx.rows(sql.limitWaits, `${Math.ceil(Math.max(3 * this.#plan.takeoverMs, 1000))}ms`);
      return work(tx);
    });
  }

  async createOwnTables(): Promise<void> {
    for (const [name, statement] of Object.entries(ownObjects)) {
      await this.transact(async (tx) => {
        if (await tx.exists(name)) return; // CREATE would need a privilege even so
        await tx.rows(sql.lockCreation); // of two that create a table, one fails despite IF NOT EXISTS
        await tx.rows(statement);
      });
    }
  }

  read(): Promise<TableSet[]> {
    return transact(this.#pool, (tx) => this.#select(tx));
  }

  /** A bigint arrives as a string, unless the application has set another parser. */
  async #select(tx: Transaction): Promise<TableSet[]> {
    const rows = await tx.rows(sql.selectSets, this.#name);
    return rows.map(([number, version, state, tables, history, position, run, beat]) => ({
      number: Number(number),
      version: Number(version),
      state: state as TableSet["state"],
      tables: String(tables).split(" "),
      history: String(history),
      position: Number(position),
      run: String(run),
      beat: Number(beat),
    }));
  }

  /** Returns the set to fill, or nothing if a new one is needed. */
  choose(sets: TableSet[], rebuild: boolean): TableSet | undefined {
    const { name, version, inPlace, tables } = this.#plan;
    const current = live(sets);
    if (current && current.version > version) {
      throw new SupersededError(
        `projection ${name} has version ${version}, but version ${current.version} is live; to go back to this code, give it a higher version`,
      );
    }
    if (sets.some(({ state }) => (state === "in-place") !== inPlace)) {
      throw new ProjectionError(
        `projection ${name} was built with inPlace: ${!inPlace}; to change that, use a new name and new tables`,
      );
    }
    const found =
      current?.version === version && !rebuild
        ? current
        : sets.find((set) => set.state === "building" && set.version === version);
    if (found && [...found.tables].sort().join() !== [...tables].sort().join()) {
      throw new ProjectionError(
        `version ${version} of projection ${name} was built with the tables [${found.tables}], not [${tables}]; raise the version`,
      );
    }
    return found;
  }

  /** Creates an empty set that belongs to this run. `sets` are those that exist. */
  create(sets: TableSet[], rebuild: boolean): Promise<TableSet> {
    const { name, version, tables, inPlace, setup } = this.#plan;
    const { run } = this;
    const current = live(sets);
    const state = inPlace ? "in-place" : current || rebuild ? "building" : "serving";
    const number = (sets.at(-1)?.number ?? 0) + 1;
    const empty = { history: noHistory, position: 0, beat: 0 };
    const created: TableSet = { number, version, state, tables, run, ...empty };
    const numbers = (list: TableSet[]) => list.map((set) => set.number).join();
    return this.transact(async (tx) => {
      const row = [name, number, version, state, tables.join(" "), noHistory, 0, run];
      await change(tx, sql.insertSet, ...row);
      if (numbers(await this.#select(tx)) !== numbers([...sets, created])) throw new Moved();
      for (const [other, theirs] of await tx.rows(sql.selectOthers, name)) {
        const shared = String(theirs)
          .split(" ")
          .find((table) => tables.includes(table));
        if (!shared) continue;
        throw new ProjectionError(
          `projection ${name} lists the table ${shared}, which belongs to projection ${other}; if that is no longer used, delete its rows from firn_projections`,
        );
      }
      if (inPlace) await this.#empty(tx, current, rebuild);
      const names = namesOf(created);
      await tx.lend(
        state === "building" ? tables : [],
        (client) => setup?.(client, names),
        () => this.onLateQuery(created),
      );
      for (const [table, real] of Object.entries(names)) {
        if (await tx.exists(real.replaceAll('"', ""))) continue;
        const remedy = inPlace
          ? "create it there or in a migration, in the current schema"
          : `use \${tables.${table}} as its name, or inPlace: true`;
        throw new ProjectionError(
          `the setup of projection ${name} has not created the table ${real}; ${remedy}`,
        );
      }
      if (!inPlace) await restrictTables(tx, created, { switches: false });
      if (state === "serving") await show(tx, [], created);
      return created;
    });
  }

  /** Prepares tables for a build in place. Only a rebuild removes rows that no runner wrote. */
  async #empty(tx: Transaction, former: TableSet | undefined, rebuild: boolean): Promise<void> {
    if (former) await this.#delete(tx, former);
    const existing = [];
    for (const table of this.#plan.tables) {
      if (!(await tx.exists(table))) continue;
      existing.push(`"${table}"`);
      const isOurs = rebuild || former?.tables.includes(table);
      if (isOurs || (await tx.rows(`SELECT 1 FROM "${table}" LIMIT 1`)).length === 0) continue;
      throw new ProjectionError(
        `the table ${table} has rows that projection ${this.#name} did not write; call rebuild to delete them and start from the first event`,
      );
    }
    // Unlike DELETE, it never cascades to the application's tables.
    if (existing.length > 0) await tx.rows(`TRUNCATE ${existing.join(", ")}`);
  }

  /** Succeeds only if the row is still as it was read. */
  async claim(set: TableSet): Promise<TableSet> {
    const row = [this.#name, set.number, set.state, set.run, set.position, set.beat];
    await this.transact((tx) => change(tx, sql.claimSet, this.run, ...row));
    return { ...set, run: this.run };
  }

  /** Takes the set that serves from its runner, so that it stands still. */
  claimServing(): Promise<TableSet | undefined> {
    return this.transact(async (tx) => {
      const claimed = await tx.changes(sql.claimServing, this.run, this.#name, this.#plan.version);
      return claimed ? live(await this.#select(tx)) : undefined;
    });
  }

  async release(set: TableSet): Promise<void> {
    await this.transact((tx) => tx.rows(sql.releaseSet, this.#name, set.number, this.run));
  }

  /** Releases the set, and keeps waits from trusting its position. */
  async markLost({ number, position }: TableSet): Promise<void> {
    await this.transact((tx) => tx.rows(sql.markLost, this.#name, number, position, this.run));
  }

  /** Shows that the run is alive. Returns all sets. */
  beat(set: TableSet): Promise<TableSet[]> {
    return this.transact(async (tx) => {
      await change(tx, sql.beatSet, this.#name, set.number, this.run);
      return this.#select(tx);
    });
  }

  /** Makes the views obey row-level security, which can be enabled at any time. */
  protect(set: TableSet): Promise<void> {
    return this.transact((tx) => obeyPolicies(tx, set, { switches: false }));
  }

  async stamp(set: Pick<TableSet, "number" | "position">): Promise<Stamp | undefined> {
    const key = [this.#name, set.number, set.position];
    const [row] = await transact(this.#pool, (tx) => tx.rows(sql.selectStamp, ...key));
    return row && { position: Number(row[0]), micros: Number(row[1]) };
  }

  /** Moves the checkpoint, if it is where this run left it. The row then stays locked. */
  async advance(tx: Transaction, set: TableSet, page: Page): Promise<void> {
    const { position, history, stamp, start } = page;
    const key = [this.#name, set.number];
    await change(tx, sql.advanceSet, position, history, ...key, set.state, this.run, set.position);
    if (set.position === 0) {
      await tx.rows(sql.upsertStamp, this.#name, -set.number, 0, start.position, start.micros);
    }
    if (stamp) await tx.rows(sql.upsertStamp, ...key, position, stamp.position, stamp.micros);
  }

  /** Switches the views to a set, unless the checkpoint of the set that serves is after `upTo`. */
  serve(set: TableSet, upTo: number): Promise<boolean> {
    return this.transact(async (tx) => {
      await tx.rows(sql.retireSet, this.#name, set.version, upTo, set.history);
      const sets = await this.#select(tx);
      const current = live(sets);
      if (current && current.version > set.version) throw new Moved();
      if (current) return false;
      await change(tx, sql.serveSet, this.#name, set.number, this.run, set.position);
      const former = sets.flatMap(({ state, tables }) => (state === "retired" ? tables : []));
      await restrictTables(tx, set, { switches: true });
      await show(tx, former, set);
      return true;
    });
  }

  drop(set: TableSet): Promise<void> {
    return this.transact(async (tx) => {
      await this.#delete(tx, set);
      await tx.rows(`DROP TABLE IF EXISTS ${Object.values(namesOf(set)).join(", ")}`);
    });
  }

  async #delete(tx: Transaction, set: TableSet): Promise<void> {
    await change(tx, sql.deleteSet, this.#name, set.number, set.state);
    await tx.rows(sql.deleteStamp, this.#name, set.number);
    await tx.rows(sql.deleteFailed, this.#name, set.number);
  }
}

async function change(tx: Transaction, statement: string, ...values: unknown[]): Promise<void> {
  if (!(await tx.changes(statement, ...values))) throw new Moved();
}

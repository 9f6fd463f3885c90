// Runs a projection: claims a table set or stands by, and fills the set page by page.
//
// A transaction first moves the checkpoint, on the condition that the set still belongs to this run
// and the checkpoint is where this run left it. That alone makes each event take effect once. Claims
// and beats only decide who should work. After any failure the runner reads its row again, since a
// commit that failed may have taken effect.

import type { Pool } from "pg";
import { FirnError, MissedError, OtherHistoryError } from "../errors.js";
import type { Session } from "../session.js";
import { pause, waitAtMost } from "../time.js";
import type { Transport } from "../transport.js";
import { Applier } from "./apply.js";
import { describe, isLocked } from "./database.js";
import type { Plan } from "./definition.js";
import { Moved, ProjectionError, UnhandledError } from "./errors.js";
import { noStart, type Page, readHead, readPage, type Stamp } from "./page.js";
import { checkRemovals } from "./removals.js";
import { Replacement } from "./replacement.js";
import { incomplete, live, lost, noHistory, Sets, type TableSet } from "./sets.js";
import { checkTypes } from "./types.js";

const lockedQuietMs = 10_000;

export class Runner {
  readonly #session: Session;
  readonly #plan: Plan;
  readonly #pool: Pool;
  readonly #signal: AbortSignal | undefined;
  readonly #rebuilds: boolean;
  readonly #sets: Sets;
  readonly #applier: Applier;
  readonly #replacement: Replacement;
  readonly #beatMs: number;

  #hasCheckedTypes = false;
  #hasOwnTables = false;
  #lockedSince: number | undefined;
  /** Another run's row, and since when it is so. */
  #watched = { row: "", since: 0 };
  /** To release at the end. */
  #claimed: TableSet | undefined;
  /** Of a rebuild: its set, and the position to reach. */
  #goal: { number: number; head: number } | undefined;
  #isRebuilt = false;

  /** As this run left it. Without it, its row must be read. */
  #set: TableSet | undefined;
  #stamp: Stamp | undefined;
  #start = noStart;
  #hasCaughtUp = false;
  #isAtHead = false;
  #beatAt = 0;

  constructor(
    session: Session,
    plan: Plan,
    pool: Pool,
    signal: AbortSignal | undefined,
    rebuilds: boolean,
  ) {
    this.#session = session;
    this.#plan = plan;
    this.#pool = pool;
    this.#signal = signal;
    this.#rebuilds = rebuilds;
    this.#sets = new Sets(plan, pool);
    this.#applier = new Applier(plan, this.#sets, session.transport.warn);
    this.#replacement = new Replacement(plan, this.#sets, session.transport.warn);
    this.#beatMs = Math.min(1000, plan.takeoverMs / 4);
  }

  async run(): Promise<void> {
    let failures = 0;
    if (!this.#pool.listeners("error").includes(ignoreLostConnection)) {
      this.#pool.on("error", ignoreLostConnection);
    }
    try {
      while (!this.#signal?.aborted && !this.#isRebuilt) {
        try {
          await this.#step();
          failures = 0;
          this.#lockedSince = undefined;
        } catch (error) {
          this.#set = undefined;
          if (error instanceof Moved || this.#signal?.aborted) continue;
          if (error instanceof ProjectionError || error instanceof FirnError) throw error;
          await (isLocked(error) ? this.#afterLock() : this.#afterError(error, ++failures));
        }
      }
      this.#sets.checkNoLateQuery();
    } finally {
      await this.#sets.end();
      for (const set of [this.#claimed, this.#replacement.paused]) {
        // If this fails, the others wait for `takeover`.
        if (set) await this.#sets.release(set).catch(() => {});
      }
    }
  }

  /** The lock's holder is at work, or hangs. Neither is this run's failure. */
  #afterLock(): Promise<void> {
    this.#lockedSince ??= performance.now();
    if (performance.now() - this.#lockedSince >= lockedQuietMs) {
      this.#lockedSince = undefined;
      const message = `projection ${this.#plan.name} waits for a lock that another session holds`;
      this.#session.transport.warn({ kind: "projection_blocked", message });
    }
    return pause(backoffMs(1), this.#signal);
  }

  async #afterError(cause: unknown, failures: number): Promise<void> {
    this.#hasOwnTables = false;
    const failed = `projection ${this.#plan.name} failed`;
    if (failures >= this.#plan.attempts) {
      throw new ProjectionError(`${failed} ${failures} times: ${describe(cause)}`, { cause });
    }
    const message = `${failed}, and is tried again: ${describe(cause)}`;
    this.#session.transport.warn({ kind: "projection_retry", message });
    await pause(backoffMs(failures), this.#signal);
  }

  async #step(): Promise<void> {
    await this.#beatIfDue();
    let set = this.#set ?? (await this.#claim());
    if (!set) return pause(this.#beatMs / 2, this.#signal);
    const page = await this.#read(set);
    // In an empty store the checkpoint stays at 0, so only the history makes the next read resume.
    const findsHistory = set.position === 0 && page.caughtUp && page.history !== set.history;
    if (page.position > set.position || findsHistory) {
      const failures = await this.#applier.apply(set, page);
      this.#sets.checkNoLateQuery();
      if (failures > 0) {
        await this.#beatDuring((signal) => pause(backoffMs(failures), signal));
        this.#set = undefined;
        return;
      }
      set = this.#set = { ...set, position: page.position, history: page.history };
    }
    if (page.position === set.position) [this.#stamp, this.#start] = [page.stamp, page.start];
    this.#hasCaughtUp ||= page.caughtUp;
    this.#isAtHead = page.caughtUp;
    if (set.state === "building" && this.#hasCaughtUp) {
      const filled = { ...set, history: page.history };
      if (await this.#replacement.switch(filled, page.caughtUp, () => this.#ask(readHead))) {
        set = this.#set = { ...set, state: "serving" };
      }
    }
    this.#endIfRebuilt(set, page.caughtUp);
  }

  /** Returns the set to fill, or nothing while another runner is alive. */
  async #claim(): Promise<TableSet | undefined> {
    let found = await this.#find();
    if (found.run === incomplete && found.state === "building") {
      await this.#sets.drop(found); // nobody has read it, so it starts again
      throw new Moved();
    }
    this.#sets.checkNoLateQuery(found);
    if (found.run !== this.#sets.run) {
      this.#endIfRebuilt(found, false);
      const row = JSON.stringify(found);
      if (row !== this.#watched.row) this.#watched = { row, since: performance.now() };
      const isOwned = found.run !== "" && found.run !== lost;
      const isAlive = performance.now() - this.#watched.since < this.#plan.takeoverMs;
      if (this.#isRebuilt || (isOwned && isAlive)) return undefined;
      found = await this.#sets.claim(found);
    }
    this.#claimed = found;
    this.#stamp = await this.#sets.stamp(found);
    this.#start = (await this.#sets.stamp({ number: -found.number, position: 0 })) ?? noStart;
    this.#hasCaughtUp = this.#isAtHead = false;
    this.#set = found;
    return found;
  }

  /** Returns the set to fill, and creates it if there is none. */
  async #find(): Promise<TableSet> {
    if (!this.#hasCheckedTypes && this.#plan.types.length > 0) {
      await this.#ask(readHead); // it waits out an outage, which the check does not
      await this.#ask((transport, signal) => checkTypes(transport, this.#plan, signal));
      this.#hasCheckedTypes = true;
    }
    if (!this.#hasOwnTables) await this.#sets.createOwnTables();
    this.#hasOwnTables = true;
    const sets = await this.#sets.read();
    const servesAlready = this.#goal && this.#goal.number <= (live(sets)?.number ?? 0);
    const anew = this.#rebuilds && !servesAlready;
    const found = this.#sets.choose(sets, anew);
    if (found) {
      if (anew) this.#goal = { number: found.number, head: 0 }; // it ends with the switch
      return found;
    }
    const head = await this.#ask(readHead);
    const created = await this.#sets.create(sets, anew);
    this.#goal = { number: created.number, head };
    return created;
  }

  #endIfRebuilt({ state, position }: TableSet, atHead: boolean): void {
    const isFilled = atHead || position >= (this.#goal?.head ?? 0);
    this.#isRebuilt = this.#rebuilds && state !== "building" && isFilled;
  }

  async #read(set: TableSet): Promise<Page> {
    const history = set.history === noHistory ? undefined : set.history;
    const selection = { ...this.#plan.filter, limit: this.#applier.limit, history };
    const waits = this.#isAtHead && !this.#replacement.paused;
    const from = { after: set.position, stamp: this.#stamp, start: this.#start, waits };
    try {
      return await this.#ask(async (transport, signal) => {
        const page = await readPage(transport, selection, from, signal);
        await checkRemovals(transport, this.#plan, page, signal);
        return page;
      });
    } catch (cause) {
      const isStuck = cause instanceof MissedError || cause instanceof UnhandledError;
      if (isStuck && set.state === "building") {
        await this.#sets.drop(set); // or the next rebuild would continue it, and stop here again
        if (set.position && !this.#start.position) throw new Moved(); // it may stop for older removals
      }
      if (cause instanceof MissedError) {
        cause.message = `projection ${this.#plan.name} has missed events; rebuild it, or set acceptMissed: ${cause.message}`;
      }
      if (!(cause instanceof OtherHistoryError)) throw cause;
      // An empty set fits any store.
      if (history && set.position === 0) return this.#read({ ...set, history: noHistory });
      if (set.state === "building") {
        await this.#sets.drop(set); // nobody has read it, so it starts again
        throw new Moved();
      }
      await this.#sets.markLost(set);
      throw new OtherHistoryError(
        `projection ${this.#plan.name} was built from history ${set.history} up to position ${set.position}, but the store was restored, recovered or rolled back, or is another one; rebuild the projection with rebuild() or a higher version: ${cause.message}`,
        { cause },
      );
    }
  }

  /** Each request is an operation of its own. The checkpoint decides which history will do. */
  #ask<R>(request: (transport: Transport, signal: AbortSignal) => Promise<R>): Promise<R> {
    return this.#beatDuring((signal) => request(this.#session.transport.forOperation(), signal));
  }

  async #beatDuring<R>(start: (signal: AbortSignal) => Promise<R>): Promise<R> {
    const abandoned = new AbortController();
    const job = start(abandoned.signal);
    let isRunning = true;
    const end = () => {
      isRunning = false;
    };
    const ended = job.then(end, end);
    try {
      for (;;) {
        await waitAtMost(ended, this.#beatMs, this.#signal);
        this.#signal?.throwIfAborted();
        if (!isRunning) return await job;
        await this.#beatIfDue();
      }
    } finally {
      if (isRunning) abandoned.abort();
    }
  }

  async #beatIfDue(): Promise<void> {
    this.#sets.checkNoLateQuery();
    const set = this.#set;
    if (!set || performance.now() < this.#beatAt) return;
    this.#beatAt = performance.now() + this.#beatMs;
    const sets = await this.#sets.beat(set);
    if (set.state !== "serving") return;
    await this.#replacement.protect(set);
    await this.#replacement.dropObsolete(set, sets);
    this.#replacement.warnOfAbandoned(set, sets);
  }
}

/** The pool has already discarded it. Without a listener, its error would end the process. */
function ignoreLostConnection(): void {}

function backoffMs(failures: number): number {
  return Math.min(100 * 2 ** (failures - 1), 10_000);
}

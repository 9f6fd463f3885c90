// Replaces the table set that serves with one that has caught up, and later drops the old one.

import type { FirnWarning } from "../warnings.js";
import { describe, isLocked } from "./database.js";
import type { Plan } from "./definition.js";
import { Moved, ProjectionError } from "./errors.js";
import { namesOf, type Sets, type TableSet } from "./sets.js";

const switchPauseMs = 2000; // new readers wait behind a switch that waits, so they then get as long

export class Replacement {
  /** The set that serves, while this run has claimed it. */
  paused: TableSet | undefined;
  readonly #plan: Plan;
  readonly #sets: Sets;
  readonly #warn: (warning: FirnWarning) => void;
  #switchAt = 0;
  /** By the number of the set. */
  readonly #dropAt = new Map<number, number>();
  /** By the rows of the sets that are being built. */
  #warnAt = new Map<string, number>();

  constructor(plan: Plan, sets: Sets, warn: (warning: FirnWarning) => void) {
    this.#plan = plan;
    this.#sets = sets;
    this.#warn = warn;
  }

  /** Returns whether the set serves. It must not be behind the old one, or waits would be undone. */
  async switch(to: TableSet, atHead: boolean, readHead: () => Promise<number>): Promise<boolean> {
    if (performance.now() < this.#switchAt) return false;
    if (await this.#serve(to, to.position)) return true;
    if (!atHead || performance.now() < this.#switchAt) return false;
    // Under load, a faster runner of the old set would always be a little ahead.
    this.paused = await this.#sets.claimServing();
    const ahead = this.paused?.position ?? 0;
    const isRolledBack = ahead > (await readHead());
    return isRolledBack && this.#serve(to, ahead);
  }

  async #serve(to: TableSet, upTo: number): Promise<boolean> {
    try {
      if (!(await this.#sets.serve(to, upTo))) return false;
      this.paused = undefined;
      return true;
    } catch (error) {
      if (error instanceof Moved || error instanceof ProjectionError) throw error;
      this.#blocked(`has caught up, but cannot switch its views to version ${to.version}`, error);
      this.#switchAt = performance.now() + switchPauseMs;
      if (this.paused) await this.#sets.release(this.paused);
      this.paused = undefined;
      return false;
    }
  }

  async protect(serving: TableSet): Promise<void> {
    await this.#sets.protect(serving).catch((error) => {
      if (!isLocked(error)) throw error;
      this.#blocked("cannot protect its views", error);
    });
  }

  /** Drops the sets that were replaced, and those of lower versions that never served. */
  async dropObsolete(serving: TableSet, sets: TableSet[]): Promise<void> {
    for (const set of sets) {
      const isOvertaken = set.state === "building" && set.version < serving.version;
      if (set.state !== "retired" && !isOvertaken) continue;
      const due = this.#dropAt.get(set.number);
      if (due !== undefined && due > performance.now()) continue;
      this.#dropAt.set(set.number, performance.now() + this.#plan.dropAfterMs); // also after a failure
      if (due === undefined) continue;
      await this.#sets.drop(set).catch((error) => {
        if (error instanceof Moved) return;
        this.#blocked(`cannot drop the tables ${Object.values(namesOf(set)).join(", ")}`, error);
      });
    }
  }

  /** A build that has stopped is kept, so that it can continue. Meanwhile no erasure reaches it. */
  warnOfAbandoned(serving: TableSet, sets: TableSet[]): void {
    const { name, dropAfterMs, takeoverMs } = this.#plan;
    const [now, former] = [performance.now(), this.#warnAt];
    this.#warnAt = new Map();
    for (const set of sets) {
      if (set.state !== "building" || set.version < serving.version) continue;
      const row = JSON.stringify(set);
      const due = former.get(row) ?? now + Math.max(dropAfterMs, 3 * takeoverMs);
      this.#warnAt.set(row, due > now ? due : Number.POSITIVE_INFINITY);
      if (due > now) continue;
      const tables = Object.values(namesOf(set)).join(", ");
      const message = `projection ${name}: nothing fills the tables ${tables} of version ${set.version}, so no erasure reaches them; finish that build, or set the state of set ${set.number} in firn_projections to 'retired'`;
      this.#warn({ kind: "projection_abandoned", message });
    }
  }

  #blocked(problem: string, error: unknown): void {
    const message = `projection ${this.#plan.name} ${problem} yet: ${describe(error)}`;
    this.#warn({ kind: "projection_blocked", message });
  }
}

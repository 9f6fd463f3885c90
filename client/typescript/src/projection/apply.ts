// Applies one page in one transaction, and narrows a failure down to its append.
//
// Only the node knows where appends end, and its pages hold whole ones. So after a failure the
// pages get smaller: what precedes the event is committed, until one append is left to retry.

import type { FirnWarning } from "../warnings.js";
import { describe, isLocked } from "./database.js";
import type { Item, Plan } from "./definition.js";
import { HandlerError } from "./errors.js";
import type { Page } from "./page.js";
import { namesOf, type Sets, type TableSet } from "./sets.js";
import { checkPolicies } from "./views.js";

const eventsFirst = 100;
const eventsMax = 2000;
const handlersMs = 500; // for one page

export class Applier {
  /** Of the next page. */
  limit = eventsFirst;
  readonly #plan: Plan;
  readonly #sets: Sets;
  readonly #warn: (warning: FirnWarning) => void;
  /** By position, until the checkpoint has passed them. */
  readonly #failures = new Map<number, number>();

  constructor(plan: Plan, sets: Sets, warn: (warning: FirnWarning) => void) {
    this.#plan = plan;
    this.#sets = sets;
    this.#warn = warn;
  }

  /** Returns 0 after a commit. After a handler's failure, it returns how often that event failed. */
  async apply(set: TableSet, page: Page): Promise<number> {
    const tables = namesOf(set);
    let [done, began, ms] = [0, 0, 0];
    try {
      await this.#sets.transact(async (tx) => {
        await this.#sets.advance(tx, set, page);
        if (page.items.length === 0) return;
        await checkPolicies(tx, Object.values(tables));
        await tx.lend(
          set.state === "building" ? set.tables : [],
          async (client) => {
            began = performance.now();
            for (const item of page.items) {
              await this.#plan.handle(client, item, tables);
              tx.checkAwaited();
              if (this.limit === 1) await tx.check(); // so that a failure names the right event
              done++;
            }
            ms = performance.now() - began;
          },
          () => this.#sets.onLateQuery(set),
        );
      });
    } catch (error) {
      if (began === 0 || isLocked(error)) throw error;
      return this.#countFailure(page.items, done, error);
    }
    if ([...this.#failures.keys()].some((position) => position > page.position)) {
      this.limit = Math.max(1, this.limit >> 1);
    } else if (done > 0) {
      this.#failures.clear();
      this.limit = Math.max(1, Math.min(Math.floor((done * handlersMs) / ms), eventsMax));
    }
    return 0;
  }

  /** If all items are done, the commit has failed. */
  #countFailure(items: Item[], done: number, cause: unknown): number {
    const item = items[Math.min(done, items.length - 1)] as Item;
    const isAlone = this.limit === 1 || items.length === 1;
    this.limit = Math.max(1, Math.min(done, this.limit) >> 1);
    const { stream, position } = item.kind === "event" ? item.event : item;
    const attempts = (this.#failures.get(position) ?? 0) + 1;
    this.#failures.set(position, attempts);
    const { type, revision } =
      item.kind === "event"
        ? item.event
        : { type: item.kind === "change" ? item.change : "erasure", revision: undefined };
    const what = done < items.length ? "the handler of" : "the commit after";
    const failed = `projection ${this.#plan.name}: ${what} ${type} failed`;
    const inStream = revision === undefined ? "" : ` revision ${revision}`;
    const where = `position ${position}, stream ${JSON.stringify(stream)}${inStream}`;
    if (attempts < this.#plan.attempts || !isAlone) {
      const message = `${failed} at ${where}, and is tried again: ${describe(cause)}`;
      this.#warn({ kind: "projection_retry", message });
      return attempts;
    }
    const message = `${failed} ${attempts} times at ${where}; remove the cause and run again to resume there: ${describe(cause)}`;
    const event = { stream, type, position, revision, attempts };
    throw Object.assign(new HandlerError(message, { cause }), event);
  }
}

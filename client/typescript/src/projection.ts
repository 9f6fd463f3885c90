// The entry "@firndb/client/projection". It needs the package pg.

import type { Pool } from "pg";
import { signal as abortSignal, checked } from "./arguments.js";
import { checkpointsOf } from "./checkpoints.js";
import { type Firn, sessionOf } from "./firn.js";
import { optionsOf } from "./options.js";
import { checkPool } from "./projection/database.js";
import { type Plan, type ProjectionDefinition, planOf } from "./projection/definition.js";
import { Runner } from "./projection/runner.js";
import { type Written, waitFor } from "./projection/wait.js";
import { head } from "./read.js";
import type { Session } from "./session.js";
import type { CallOptions, EventShape } from "./types.js";

export type { ProjectionDefinition, ProjectionHandler, Tables } from "./projection/definition.js";
export {
  HandlerError,
  ProjectionError,
  SupersededError,
  UnhandledError,
} from "./projection/errors.js";
export { waitFor };

/** Keeps tables in your own PostgreSQL up to date. The client's `events` type its handlers. */
export class Projection<E extends EventShape = EventShape, const T extends string = string> {
  readonly #session: Session;
  readonly #pool: Pool;
  readonly #plan: Plan;

  constructor(firn: Firn<E>, pool: Pool, definition: ProjectionDefinition<E, T>) {
    this.#session = sessionOf(firn);
    this.#pool = checkPool(pool);
    this.#plan = planOf(definition as ProjectionDefinition, this.#session);
  }

  /**
   * Projects until the signal is aborted. Any number of processes may do so: one works, and the
   * others stand by. A higher version is built first. It throws `HandlerError` after an event's
   * last attempt, `SupersededError` once a higher version serves, and `OtherHistoryError` after a
   * restore of the store.
   */
  async run(options: { signal?: AbortSignal } = {}): Promise<void> {
    const { signal } = checked("run", options, { signal: abortSignal });
    await new Runner(this.#session, this.#plan, this.#pool, signal, false).run();
  }

  /** Builds the tables again from the first event, and resolves once they serve. */
  async rebuild(options: { signal?: AbortSignal } = {}): Promise<void> {
    const { signal } = checked("rebuild", options, { signal: abortSignal });
    await new Runner(this.#session, this.#plan, this.#pool, signal, true).run();
    signal?.throwIfAborted();
  }

  /** Like the function `waitFor`, but throws `OtherHistoryError` if a restore has lost the append. */
  async waitFor(written: Written, options: CallOptions = {}): Promise<number> {
    const asked = checked("waitFor", { ...options, waitFor: written }, optionsOf.head);
    const setAside = await waitFor(this.#pool, this.#plan.name, written, options);
    if (checkpointsOf(asked.waitFor)) await head(this.#session.transport.forOperation(), asked);
    return setAside;
  }
}

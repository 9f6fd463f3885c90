import { any, checked, flag, type Known, number } from "../arguments.js";
import { newId } from "../ids.js";
import { transportOptions } from "../options.js";
import { exactDate, formatDuration } from "../time.js";
import { Transport, type TransportOptions } from "../transport.js";
import type { Duration } from "../types.js";

type Groups = string | readonly string[];

export interface AdvanceOptions {
  /** The clock also stops at the retries of these groups, and moves only while they are idle. */
  groups?: Groups;
  /** Move in one step, as if the store had been down. */
  jump?: boolean;
}

/** What idle groups have not handled, summed over the groups. */
export interface Idle {
  parked: number;
  /** Their next attempt is more than a second away. */
  retrying: number;
  nextRetry?: Date;
}

export interface TestControls {
  /** The time of the test clock. */
  now(): Promise<Date>;
  /** Moves the test clock, fires each schedule on the way at its due time, and gives the new time. */
  advance(by: Duration, options?: AdvanceOptions): Promise<Date>;
  /**
   * Waits until the groups have nothing to deliver and nothing in flight, all at the same time. It
   * does not wait for parked events or later retries, which the result counts. After `timeout`
   * milliseconds, by default 20,000, a TimeoutError says what is outstanding.
   */
  waitUntilIdle(groups: Groups, options?: { timeout?: number }): Promise<Idle>;
}

/** The methods of `startFirn` for a server that runs already, or with a user's token. */
export function testControls(
  addresses: string | readonly string[],
  options: TransportOptions = {},
): TestControls {
  const transport = new Transport(addresses, checked("testControls", options, transportOptions));
  return {
    async now() {
      const clock: { now: string } = await transport.forOperation().send({ path: "clock" }, {});
      return exactDate(clock.now);
    },
    async advance(by, how = {}) {
      const known: Known<AdvanceOptions> = { groups: any, jump: flag };
      const { groups = [], jump = false } = checked("advance", how, known);
      const body = { by: formatDuration(by), groups: [groups].flat(), jump };
      const call = {
        method: "POST",
        path: "clock/advance",
        body,
        ids: [],
        idempotencyKey: newId(),
        long: true,
      };
      const clock: { now: string } = await transport.forOperation().send(call, {});
      return exactDate(clock.now);
    },
    async waitUntilIdle(groups, how = {}) {
      const { timeout = 20_000 } = checked("waitUntilIdle", how, { timeout: number });
      const call = { path: "idle", params: { group: [groups].flat() }, waitMs: timeout };
      const left: Idle & { next_retry?: string } = await transport.forOperation().send(call, {});
      const { parked, retrying, next_retry } = left;
      return { parked, retrying, ...(next_retry && { nextRetry: exactDate(next_retry) }) };
    },
  };
}

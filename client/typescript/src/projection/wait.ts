import type { Pool } from "pg";
import { checked } from "../arguments.js";
import { InvalidError, TimeoutError } from "../errors.js";
import { call } from "../options.js";
import { formatTime, pause, waitAtMost } from "../time.js";
import type { CallOptions, Position } from "../types.js";
import { checkPool, transact } from "./database.js";
import { microsOf } from "./page.js";
import { incomplete, lost } from "./sets.js";
import { selectProgress } from "./statements.js";

/** An append's result, or an event. Its time reveals a checkpoint from before a restore. */
export interface Written {
  position: Position;
  time?: Date;
}

const pauseMaxMs = 50;
const lookMinMs = 250; // the last look at the checkpoint needs time too

/**
 * Resolves once a projection's tables include an append, whichever process projects. Otherwise it
 * throws `TimeoutError`, by default after 30 s. The result is the number of events up to there
 * that a Go runner has set aside. It asks no node, so it can miss that a restore has lost the append.
 */
export async function waitFor(
  pool: Pool,
  name: string,
  written: Written,
  options: CallOptions = {},
): Promise<number> {
  if (typeof written?.position !== "number") {
    throw new InvalidError(`cannot wait for ${written}; pass an append's result, or { position }`);
  }
  const { position, time } = written;
  const { signal, timeout = 30_000 } = checked("waitFor", options, call);
  if (timeout < 0) {
    throw new InvalidError(`the timeout is ${JSON.stringify(timeout)}; pass milliseconds`);
  }
  const micros = time instanceof Date ? microsOf(formatTime(time)) : 0;
  const end = performance.now() + timeout;
  let problem = "the database does not answer; check that the pool has a free connection";
  let setAside: number | undefined;

  async function look(): Promise<void> {
    const [progress] = await transact(checkPool(pool), async (tx) =>
      (await tx.exists("firn_projections_times")) ? tx.rows(selectProgress, name, position) : [],
    );
    const [checkpoint, run, stamped, count] = progress ?? [];
    const isOlder = stamped !== null && Number(stamped) < micros;
    if (!progress) {
      problem = "no tables serve under that name in the current schema; start a runner";
    } else if (run === incomplete) {
      problem = "its tables may lack the writes of a late query; rebuild it";
    } else if (Number(checkpoint) < position && run !== lost) {
      problem = `it is at position ${checkpoint}; check its runner`;
    } else if (isOlder || run === lost) {
      problem = "its checkpoint is from before a restore of the store; rebuild it";
    } else setAside = Number(count);
  }

  for (let ms = 1; ; ms = Math.min(2 * ms, pauseMaxMs)) {
    signal?.throwIfAborted();
    await waitAtMost(look(), Math.max(end - performance.now(), lookMinMs), signal);
    if (setAside !== undefined) return setAside;
    if (performance.now() >= end) {
      throw new TimeoutError(
        `projection ${name} has not reached position ${position} in ${timeout} ms: ${problem}`,
      );
    }
    await pause(ms, signal);
  }
}

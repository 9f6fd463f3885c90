// Reads what comes after a checkpoint, one page at a time.

import { OtherHistoryError } from "../errors.js";
import { decodeChange, type FollowPage } from "../follow.js";
import type { Transport } from "../transport.js";
import { decodeEvent, type Wire } from "../wire.js";
import type { Item } from "./definition.js";

const waitMs = 1000; // only after this does the checkpoint pass events that are not selected
const timeout = Number.POSITIVE_INFINITY;

/** The time of an event in the checkpoint's append. It reveals a rollback of the store. */
export interface Stamp {
  position: number;
  micros: number;
}

/**
 * The store's head before a set got an event: the set holds nothing that was erased or deleted up to
 * there. It is stored like a stamp, under the set's negative number. Firn 0.6 stores none.
 */
export type Start = Stamp;
export const noStart: Start = { position: 0, micros: 0 };

/** A start has no time if the node had nothing hidden. */
export const beganOf = ({ position, micros }: Start) =>
  micros ? `${position}.${micros}` : undefined;

/** Whole appends, and the checkpoint after them. */
export interface Page {
  items: Item[];
  position: number;
  history: string;
  stamp: Stamp | undefined;
  caughtUp: boolean;
  start: Start;
}

export function microsOf(time: string): number {
  const belowMillisecond = /\.\d{3}(\d{1,3})/.exec(time)?.[1] ?? "";
  return Date.parse(time) * 1000 + Number(belowMillisecond.padEnd(3, "0"));
}

function timeOf(micros: number): string {
  const belowMillisecond = String(micros % 1000).padStart(3, "0");
  return new Date(Math.floor(micros / 1000)).toISOString().replace("Z", `${belowMillisecond}Z`);
}

export async function readPage(
  transport: Transport,
  selection: Wire,
  from: { after: number; stamp: Stamp | undefined; start: Start; waits: boolean },
  signal: AbortSignal,
): Promise<Page> {
  const { after, stamp, waits } = from;
  const isNew = selection.history === undefined;
  let start = isNew ? { position: await readHead(transport, signal), micros: 0 } : from.start;
  const params = {
    ...selection,
    erasures: true,
    began: after < start.position ? beganOf(start) : undefined,
    // A Go runner stamps the last event that it selects, which may be before its checkpoint.
    from: `@${(stamp?.position ?? after) + 1}`,
    "checkpoint-time": stamp && timeOf(stamp.micros),
  };
  const call = { path: "follow", params, waitMs: waits ? waitMs : 0 };
  const page = await transport.send<FollowPage>(call, { signal, timeout });
  const events = page.events.map(decodeEvent).filter(({ position }) => position > after);
  const position = Number(page.next.slice(1)) - 1;
  const time = page.checkpoint_time;
  if (after === 0 && page.began) {
    start = { position: parseInt(page.began, 10), micros: Number(page.began.split(".")[1]) };
  } else if (after > 0 && after < start.position && page.history !== selection.history) {
    throw new OtherHistoryError("the store was restored while the tables were being built");
  }
  return {
    start,
    items: [
      ...events.map((event): Item => ({ kind: "event", event })),
      ...page.changes.map(decodeChange),
    ],
    position,
    history: page.history,
    stamp: time ? { position, micros: microsOf(time) } : undefined,
    caughtUp: page.caught_up,
  };
}

export async function readHead(transport: Transport, signal: AbortSignal): Promise<number> {
  const head = await transport.send<{ position: number }>({ path: "head" }, { signal, timeout });
  return head.position;
}

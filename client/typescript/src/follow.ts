import { faultOf, InvalidError } from "./errors.js";
import { typed } from "./events.js";
import { refuseRevision } from "./read.js";
import { afterPage, type Resumable } from "./resume.js";
import type { Session } from "./session.js";
import { exactDate, formatPoint, formatTime } from "./time.js";
import type {
  CallOptions,
  EventShape,
  Point,
  Position,
  Recorded,
  Revision,
  Selection,
} from "./types.js";
import { decode, decodeEvent, selectionParams, type Wire } from "./wire.js";

export interface FollowOptions<N extends string = string> extends Selection<N>, CallOptions {
  /** Continue after this checkpoint. It takes precedence over `from`. */
  checkpoint?: string;
  /** The `time` that came with `checkpoint`. It reveals a rollback of all disks. */
  checkpointTime?: Date;
  from?: Point;
  pageSize?: number;
  /** Continue past events that were truncated or scavenged first, instead of throwing `MissedError`. */
  acceptMissed?: boolean;
}

export interface StreamChange {
  stream: string;
  change: "delete" | "tombstone" | "truncate" | "limits" | "metadata";
  position: Position;
  time: Date;
}

/** Events of a stream were erased, so copies of them must go. It comes only with `erasures`. */
export interface Erased {
  kind: "erasure";
  stream: string;
  erasure: string;
  /** Without it, the whole stream was erased. */
  subject?: string;
  /** With a subject, the changed events are among these. */
  firstRevision: Revision;
  lastRevision: Revision;
  position: Position;
  time: Date;
}

/** A checkpoint covers everything that was yielded before it, and is never inside an append. */
export type Followed<E extends EventShape = EventShape> =
  | { kind: "event"; event: Recorded<E> }
  | ({ kind: "change" } & StreamChange)
  | { kind: "checkpoint"; checkpoint: string; position: Position; caughtUp: boolean; time?: Date };

export interface FollowPage extends Resumable {
  events: Wire[];
  changes: Wire[];
  caught_up: boolean;
}

const pollMs = 5000; // also bounds how long a hanging node goes unnoticed

export async function* follow<E extends EventShape>(
  { transport, events }: Session<E>,
  options: FollowOptions & { erasures?: boolean },
): AsyncGenerator<Followed<E> | Erased, void> {
  const { signal, checkpoint, pageSize, timeout = Number.POSITIVE_INFINITY } = options;
  refuseRevision(options.from, options.stream);
  if (options.checkpointTime && checkpoint === undefined) {
    throw new InvalidError("checkpointTime needs a checkpoint; pass both as follow yielded them");
  }
  const params: Wire = {
    ...selectionParams(options),
    ...(checkpoint === undefined
      ? { from: formatPoint(options.from, "lower") }
      : after(checkpoint)),
    "checkpoint-time": options.checkpointTime ? formatTime(options.checkpointTime) : undefined,
    limit: pageSize,
    erasures: options.erasures,
    "accept-missed": options.acceptMissed || undefined,
  };
  let caughtUp = false;
  const call = { path: "follow", params, points: checkpoint === undefined ? [options.from] : [] };
  const poll = (): Promise<FollowPage> =>
    transport.send({ ...call, waitMs: caughtUp ? pollMs : 0 }, { signal, timeout });
  try {
    for (;;) {
      const page = await poll();
      for (const wire of page.events) {
        const event = typed(events, decodeEvent(wire));
        if (event.fault) throw faultOf(event); // a node of Firn 0.6 sends the event, and no error
        yield { kind: "event", event };
        if (signal?.aborted) return;
      }
      for (const change of page.changes) yield decodeChange(change);
      if (page.next !== params.from || page.caught_up !== caughtUp) {
        caughtUp = page.caught_up;
        const position = Number(page.next.slice(1)) - 1;
        const token = `${position}-${page.history}${page.began ? `-${page.began}` : ""}`;
        const time = page.checkpoint_time ? { time: exactDate(page.checkpoint_time) } : {};
        yield { kind: "checkpoint", checkpoint: token, position, caughtUp, ...time };
      }
      Object.assign(params, afterPage(page));
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

export function decodeChange({
  change,
  ...rest
}: Wire): Erased | ({ kind: "change" } & StreamChange) {
  if (change === "erasure") return decode<Erased>({ kind: "erasure", ...rest });
  return { kind: "change", ...decode<StreamChange>({ change, ...rest }) };
}

/** A checkpoint is written like the id of a server-sent event: POSITION-HISTORY[-BEGAN]. */
function after(checkpoint: string): Wire {
  const [, position, history, began] =
    /^(\d+)-([0-9a-f-]{36})(?:-(\d+\.\d+))?$/.exec(checkpoint) ?? [];
  if (history === undefined) {
    throw new InvalidError(
      `${JSON.stringify(checkpoint)} is not a valid checkpoint; pass one that follow yielded`,
    );
  }
  return { from: `@${Number(position) + 1}`, history, began };
}

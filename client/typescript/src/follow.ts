import { faultOf, InvalidError } from "./errors.js";
import { typed } from "./events.js";
import { refuseRevision } from "./read.js";
import type { Session } from "./session.js";
import { formatPoint } from "./time.js";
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
  from?: Point;
  pageSize?: number;
  /** Throw at an event that could not be upcast. Otherwise it comes, with a warning on the console. */
  strict?: boolean;
}

interface StreamChange {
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
  | { kind: "checkpoint"; checkpoint: string; position: Position; caughtUp: boolean };

interface FollowPage {
  events: Wire[];
  changes: Wire[];
  next: string;
  caught_up: boolean;
  history: string;
}

const pollMs = 5000; // also bounds how long a hanging node goes unnoticed

export async function* follow<E extends EventShape>(
  { transport, events }: Session<E>,
  options: FollowOptions & { erasures?: boolean },
): AsyncGenerator<Followed<E> | Erased, void> {
  const { signal, checkpoint, pageSize, timeout = Number.POSITIVE_INFINITY } = options;
  refuseRevision(options.from, options.stream);
  const params: Wire = {
    ...selectionParams(options),
    ...(checkpoint === undefined
      ? { from: formatPoint(options.from, "lower") }
      : after(checkpoint)),
    limit: pageSize,
    erasures: options.erasures,
  };
  let caughtUp = false;
  try {
    for (;;) {
      const call = { path: "follow", params, waitMs: caughtUp ? pollMs : 0 };
      const page: FollowPage = await transport.send(call, { signal, timeout });
      for (const wire of page.events) {
        const event = typed(events, decodeEvent(wire));
        if (event.fault) {
          if (options.strict) throw faultOf(event);
          console.warn("firn: %s", faultOf(event).message);
        }
        yield { kind: "event", event };
        if (signal?.aborted) return;
      }
      for (const { change, ...rest } of page.changes) {
        if (change === "erasure") yield decode<Erased>({ kind: "erasure", ...rest });
        else yield { kind: "change", ...decode<StreamChange>({ change, ...rest }) };
      }
      if (page.next !== params.from || page.caught_up !== caughtUp) {
        caughtUp = page.caught_up;
        const position = Number(page.next.slice(1)) - 1;
        yield { kind: "checkpoint", checkpoint: `${position}-${page.history}`, position, caughtUp };
      }
      Object.assign(params, { from: page.next, history: page.history });
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

/** A checkpoint is written like the id of a server-sent event: POSITION-HISTORY. */
function after(checkpoint: string): Wire {
  const [, position, history] = /^(\d+)-([0-9a-f-]{36})$/.exec(checkpoint) ?? [];
  if (history === undefined) {
    throw new InvalidError(
      `${JSON.stringify(checkpoint)} is not a valid checkpoint; pass one that follow yielded`,
    );
  }
  return { from: `@${Number(position) + 1}`, history };
}

import { InvalidError } from "./errors.js";
import { refuseRevision } from "./read.js";
import { formatPoint } from "./time.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Point, Position } from "./types.js";
import { segment, snakeCase } from "./wire.js";

/** Selects the group's events that match all given fields. Give at least one, up to `where`. */
export interface RedeliverOptions<N extends string = string> extends CallOptions {
  ids?: readonly string[];
  streams?: readonly string[];
  types?: readonly N[];
  from?: Point;
  to?: Point;
  /** A jq condition on the event's data. `$event` is the whole event. */
  where?: string;
  /** That of a dry run leaves out what was appended since. */
  through?: Position;
  /** Only count. */
  dryRun?: boolean;
}

/** Counts the selected events, in total and by the state that they had. */
export interface Redelivered {
  count: number;
  /** Or dropped, or passed. They are delivered again. */
  handled: number;
  /** They are replayed, and the events that wait for them follow. */
  parked: number;
  /** They are delivered at once, from attempt 1. */
  retrying: number;
  /** They are delivered ahead of the parked event that they wait for. */
  waiting: number;
  /** They are on their way already, and are not delivered twice. */
  pending: number;
  /** Up to which events were selected. */
  through: Position;
  /** Fewer may arrive, because a KurrentDB subscription has a filter of its own. */
  estimated?: boolean;
}

export async function redeliver(transport: Transport, group: string, options: RedeliverOptions) {
  const { signal, timeout = transport.timeout, from, to, ...rest } = options;
  // An empty condition must not select everything.
  if (rest.where === "") throw new InvalidError("where is empty; pass a value, or omit it");
  for (const point of [from, to]) refuseRevision(point, undefined);
  const call = {
    method: "POST",
    path: `groups/${segment(group)}/redeliver`,
    body: { ...snakeCase(rest), from: formatPoint(from, "lower"), to: formatPoint(to, "upper") },
    points: [from, to],
    unrepeatable: !rest.dryRun,
    patienceMs: timeout,
  };
  return transport.send<Redelivered>(call, { signal, timeout });
}

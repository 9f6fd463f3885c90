import type { Schedule } from "./schedules.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Position, Revision } from "./types.js";
import { decode } from "./wire.js";

export interface OutstandingOptions extends CallOptions {
  from?: Revision;
  /** Return the events of this many revisions, starting at `from`, handled or not. */
  count?: number;
}

/** What is yet to happen for a stream. */
export interface Outstanding {
  /** The pending and the failed ones, by due time. */
  schedules: StreamSchedule[];
  moreSchedules: boolean;
  schedulesPaused: boolean;
  /** All that follow the stream or have parked one of its events, by name. */
  groups: StreamGroup[];
  /** The caller's permissions may hide schedules or groups. */
  restricted: boolean;
}

/** A schedule that appends to the stream. */
export interface StreamSchedule extends Omit<Schedule, "events" | "conditions"> {
  /** Of its events for this stream. */
  types: string[];
  /** Of the first of them. */
  correlationId?: string;
}

/** A consumer group's progress with the stream. */
export interface StreamGroup {
  group: string;
  paused: boolean;
  consumers: number;
  /** The caller may redeliver. */
  mayConsume: boolean;
  events: EventStatus[];
  /** There may be further unhandled events. */
  more: boolean;
}

/** `passed`: the group is past the event, but may never have delivered it. */
export type DeliveryState =
  "pending" | "in_flight" | "retrying" | "parked" | "waiting" | "handled" | "dropped" | "passed";

/** The state of an event in a group. A hidden event has no `id` and no `type`. */
export interface EventStatus {
  revision: Revision;
  position: Position;
  id?: string;
  type?: string;
  state: DeliveryState;
  failures: number;
  /** Empty if there is none, or if the event was erased or hidden since. */
  lastError: string;
  /** The end of its lease, its next attempt, or when it was parked or dropped. */
  time?: Date;
  /** The event that is delivered before a waiting one. */
  waitsFor?: Revision;
}

export async function outstanding(
  transport: Transport,
  stream: string,
  options: OutstandingOptions,
) {
  const params = { stream, from: options.from, count: options.count };
  return decode<Outstanding>(await transport.send({ path: "outstanding", params }, options));
}

import { formatDue } from "./time.js";
import type { Transport } from "./transport.js";
import type {
  CatchUp,
  Condition,
  Consistency,
  Duration,
  NewEvent,
  Position,
  ScheduleState,
} from "./types.js";
import { asOfParams, decode, type Wire } from "./wire.js";

export interface Schedule {
  key: string;
  state: ScheduleState;
  due: Date;
  streams: string[];
  eventCount: number;
  position: Position;
  id: string;
  actor?: string;
  /** Why it was skipped or has failed. */
  reason?: string;
  reasonKind?: string;
  /** With `every` or `cron`, it stays pending and `due` is its next occurrence. */
  every?: string;
  cron?: string;
  timeZone?: string;
  catchUp?: CatchUp;
  until?: Date;
  /** How often a recurring schedule has fired, and for which occurrence last. Absent until it has. */
  fired?: number;
  lastDue?: Date;
  events?: NewEvent[];
  conditions?: Condition[];
}

export interface SchedulesOptions extends Consistency {
  /** The default is `pending`. */
  state?: ScheduleState;
  prefix?: string;
  dueBy?: Date | Duration;
  /** Order by key instead of due time. */
  byKey?: boolean;
  pageSize?: number;
}

export async function* schedules(transport: Transport, options: SchedulesOptions) {
  const { state, prefix, dueBy, byKey, pageSize } = options;
  const params: Wire = {
    ...asOfParams(options),
    ...{ state, prefix, "due-by": formatDue(dueBy), "by-key": byKey, limit: pageSize },
  };
  for (;;) {
    const page = await transport.send<Wire>({ path: "schedules", params }, options);
    yield* decode<Schedule[]>(page.schedules);
    if (!page.more) return;
    params.after = page.next;
  }
}

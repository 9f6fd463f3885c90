import { type Cause, causeIds } from "./cause.js";
import { InvalidError } from "./errors.js";
import type { Events } from "./events.js";
import { commandUuid, deriveId, nameId, newId } from "./ids.js";
import type { CommandMark } from "./mark.js";
import { type Body, sendWithCause, streamByStream } from "./repeat.js";
import type { Session } from "./session.js";
import { formatDue, formatDuration } from "./time.js";
import { type TraceContext, withTrace } from "./tracing.js";
import type {
  Appended,
  CallOptions,
  Condition,
  EventShape,
  Expectation,
  NewEvent,
  RecurringSchedule,
  ScheduleChange,
  Write,
} from "./types.js";
import { decodeInto, snakeCase, toBase64, type Wire } from "./wire.js";

export interface AppendOptions extends CallOptions {
  /** The ids of events and schedule changes derive from it, so that it can be sent again. */
  commandId?: string;
  /** The event whose effect this is. In a `work` handler the default is the delivered one. */
  causedBy?: Cause;
}

/** The default stream of an append, and what is expected of it. */
export interface Target {
  stream?: string;
  expect?: Expectation;
}

/** What each event of an append gets. */
interface Defaults {
  stream: string | undefined;
  declared: Events<EventShape> | undefined;
  trace: TraceContext | undefined;
}

export async function append(
  session: Session,
  writes: readonly Write[],
  { stream, expect, commandId, causedBy, signal, timeout }: AppendOptions & Target,
  decided?: CommandMark,
): Promise<Appended> {
  const { events: declared, tracing } = session;
  const call = { signal, timeout };
  const events = writes.filter(isEvent);
  const about = { stream: events[0]?.stream ?? stream, events: events.length };
  return tracing.append(about, async (trace) => {
    const body = await encode(writes, { stream, declared, trace }, expect, commandId);
    // The mark keeps decide from taking a plain append for its own.
    const plain =
      commandId !== undefined && body.events[0] ? { id: String(body.events[0].id) } : undefined;
    const answer = await sendWithCause(session, body, causeIds(causedBy), call, decided ?? plain);
    const done = decodeInto<Appended>({ schedules: [] }, answer);
    for (const { key, doomed, warning } of done.schedules) {
      const warn = (kind: string, text: string) => {
        const message = `the schedule ${JSON.stringify(key)} is set, but ${text}`;
        session.transport.warn({ kind, message });
      };
      if (warning) warn("schedule", warning);
      if (doomed) warn("doomed_schedule", `will be skipped: ${doomed}`);
    }
    return done;
  });
}

async function encode(
  writes: readonly Write[],
  defaults: Defaults,
  expect: Expectation | undefined,
  commandId: string | undefined,
): Promise<Body> {
  const { stream } = defaults;
  const command = commandId === undefined ? undefined : await commandUuid(commandId);
  const events: Wire[] = [];
  const schedules: Wire[] = [];
  const conditions: Wire[] = [];
  for (const write of writes) {
    if (isEvent(write)) {
      events.push(encodeEvent(write, defaults));
    } else if (isScheduleChange(write)) {
      const id = write.id ?? (command ? await nameId(command, actionAndKey(write)) : newId());
      schedules.push({ ...encodeScheduleChange(write, defaults), id });
    } else {
      conditions.push(encodeCondition(write));
    }
  }
  if (expect !== undefined) {
    const first = events.find((event) => event.stream === stream);
    if (first && first.expect === undefined) first.expect = expect;
    else if (first?.expect !== expect) conditions.push({ stream, expect });
  }

  for (const [n, event] of streamByStream(events).entries()) {
    if (command && event.id !== undefined) {
      throw new InvalidError(
        `the event ${event.id} has its own id, but ids derive from commandId; omit one of them`,
      );
    }
    event.id ??= command ? await deriveId(command, n) : newId();
  }
  return { events, conditions, schedules };
}

export function isEvent(write: Write): write is NewEvent {
  return "type" in write;
}

type AnyScheduleChange = ScheduleChange | RecurringSchedule;

function isScheduleChange(write: Write): write is AnyScheduleChange {
  return "schedule" in write || "reschedule" in write || "cancel" in write;
}

/** The numbers are those of Go's `firn.ScheduleAction`. */
function actionAndKey(change: AnyScheduleChange): string {
  if ("schedule" in change) return `1\0${change.schedule}`;
  return "reschedule" in change ? `2\0${change.reschedule}` : `3\0${change.cancel}`;
}

function encodeEvent(given: NewEvent, { stream, declared, trace }: Defaults): Wire {
  const placed = { ...given, stream: given.stream ?? stream };
  if (placed.stream === undefined) {
    throw new InvalidError(`the event ${JSON.stringify(given.type)} has no stream; set its stream`);
  }
  const event = declared?.stamp(placed) ?? placed;
  const wire = snakeCase(event);
  if (trace) wire.metadata = withTrace(event.metadata, trace);
  if (event.data instanceof Uint8Array) wire.content_type ??= "application/octet-stream";
  for (const member of ["data", "metadata"] as const) {
    const value = event[member];
    if (value instanceof Uint8Array) {
      wire[`${member}_base64`] = toBase64(value);
      wire[member] = undefined;
    }
  }
  return wire;
}

export function encodeCondition(condition: Condition): Wire {
  if ("failIfEventsMatch" in condition) {
    return { ...condition, failIfEventsMatch: { items: condition.failIfEventsMatch } };
  }
  if ("data" in condition) throw new InvalidError("an event has data but no type; set its type");
  return snakeCase(condition);
}

function encodeScheduleChange(change: AnyScheduleChange, defaults: Defaults): Wire {
  const wire = snakeCase(change);
  if ("due" in change) wire.due = formatDue(change.due);
  if ("schedule" in change) {
    wire.every = formatDuration(change.every);
    wire.events = change.events.map((event) => encodeEvent(event, defaults));
    wire.conditions = change.conditions?.map(encodeCondition);
  }
  return wire;
}

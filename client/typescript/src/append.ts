import { checked, list } from "./arguments.js";
import { type Cause, causeIds } from "./cause.js";
import { InvalidError, unknownOutcome } from "./errors.js";
import type { Events } from "./events.js";
import { commandUuid, deriveId, nameId, newId } from "./ids.js";
import { parseJson, stringifyJson } from "./json.js";
import type { CommandMark } from "./mark.js";
import { fieldsOf } from "./options.js";
import { type Body, idsOf, sendWithCause, streamByStream } from "./repeat.js";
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
  Recorded,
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
}

export async function append(
  session: Session,
  writes: readonly Write[],
  { stream, expect, commandId, causedBy, signal, timeout }: AppendOptions & Target,
  decided?: CommandMark,
  examine?: (stored: Appended) => Promise<void>,
): Promise<Appended> {
  const { events: declared, tracing } = session;
  const call = { signal, timeout };
  const body = encode(writes, { stream, declared }, expect);
  const about = {
    stream: (body.events[0]?.stream as string) ?? stream,
    events: body.events.length,
  };
  let isStored = false;
  const run = async (trace?: TraceContext) => {
    if (trace) addTrace(body, trace);
    if (commandId !== undefined) await deriveIds(body, await commandUuid(commandId));
    for (const event of body.events) event.id ??= newId();
    for (const change of body.schedules) change.id ??= newId();
    // The mark keeps decide from taking a plain append for its own.
    const plain =
      commandId !== undefined && body.events[0] ? { id: String(body.events[0].id) } : undefined;
    const answer = await sendWithCause(session, body, causeIds(causedBy), call, decided ?? plain);
    isStored = true;
    if (answer.position === undefined) throw new Error("the answer is not from Firn's API");
    const done = decodeInto<Appended>({ schedules: [] }, answer);
    for (const { key, doomed, warning } of done.schedules) {
      const warn = (kind: string, text: string) => {
        const message = `the schedule ${JSON.stringify(key)} is set, but ${text}`;
        session.transport.warn({ kind, message });
      };
      if (warning) warn("schedule", warning);
      if (doomed) warn("doomed_schedule", `will be skipped: ${doomed}`);
    }
    if (examine) await examine(done);
    return done;
  };
  try {
    return await tracing.append(about, run);
  } catch (error) {
    // Any other error would tell the caller that nothing was stored.
    throw isStored ? unknownOutcome(idsOf(body), error) : error;
  }
}

/** The result shares no object with the caller. */
export function encode(writes: readonly Write[], defaults: Defaults, expect?: Expectation): Body {
  const { stream } = defaults;
  const events: Wire[] = [];
  const schedules: Wire[] = [];
  const conditions: Wire[] = [];
  for (const write of list(writes, "its events", "an append") as Write[]) {
    const action = actionOf(write);
    if (action) schedules.push(encodeScheduleChange(write as AnyScheduleChange, action, defaults));
    else if (isEvent(write)) events.push(encodeEvent(write, defaults));
    else conditions.push(encodeCondition(write as Condition));
  }
  if (expect !== undefined) {
    const first = events.find((event) => event.stream === stream);
    if (first && first.expect === undefined) first.expect = expect;
    else if (first?.expect !== expect) conditions.push({ stream, expect });
  }
  return { events, conditions, schedules };
}

async function deriveIds({ events, schedules }: Body, command: string): Promise<void> {
  for (const [n, event] of streamByStream(events).entries()) {
    if (event.id !== undefined) {
      throw new InvalidError(
        `the event ${event.id} has its own id, but ids derive from commandId; omit one of them`,
      );
    }
    event.id = await deriveId(command, n);
  }
  for (const change of schedules) {
    const action = actionOf(change) as Action;
    change.id ??= await nameId(command, `${actions.indexOf(action) + 1}\0${change[action]}`);
  }
}

function addTrace({ events, schedules }: Body, trace: TraceContext): void {
  for (const event of [
    events,
    ...schedules.map((change) => change.events ?? []),
  ].flat() as Wire[]) {
    if (event.metadata_base64 !== undefined) continue;
    event.metadata = stringifyJson(withTrace(parseJson(String(event.metadata ?? null)), trace));
  }
}

export function isEvent(write: Write): write is NewEvent {
  return Object(write).type !== undefined;
}

type AnyScheduleChange = ScheduleChange | RecurringSchedule;

/** In the order of Go's `firn.ScheduleAction`, whose numbers go into ids. */
const actions = ["schedule", "reschedule", "cancel"] as const;
type Action = (typeof actions)[number];

function actionOf(write: unknown): Action | undefined {
  return actions.find((action) => (write as Wire | undefined)?.[action] !== undefined);
}

function encodeEvent(given: NewEvent, { stream, declared }: Defaults): Wire {
  const { position, revision, time } = given as Partial<Recorded>;
  const isStored = position !== undefined && (revision ?? time) !== undefined;
  const placed = checked("an event", given, isStored ? fieldsOf.stored : fieldsOf.event);
  placed.stream ??= stream;
  if (placed.stream === undefined) {
    throw new InvalidError(`the event ${JSON.stringify(given.type)} has no stream; set its stream`);
  }
  const wire = snakeCase(declared?.stamp(placed) ?? placed);
  if (wire.data instanceof Uint8Array) wire.content_type ??= "application/octet-stream";
  for (const field of ["data", "metadata"]) {
    const value = wire[field];
    if (value instanceof Uint8Array) {
      wire[`${field}_base64`] = toBase64(value);
      wire[field] = undefined;
    } else if (value !== undefined) wire[field] = stringifyJson(value);
  }
  return wire;
}

export function encodeCondition(given: Condition): Wire {
  const { failIfEventsMatch, data } = Object(given);
  if (failIfEventsMatch !== undefined) {
    const condition = checked("a condition", given as Wire, fieldsOf.onQuery);
    return { ...condition, failIfEventsMatch: { items: condition.failIfEventsMatch } };
  }
  if (data !== undefined) throw new InvalidError("an event has data but no type; set its type");
  return snakeCase(checked("a part of an append", given, fieldsOf.onStream, kindsOfParts));
}

/** A part is taken for a condition on a stream if one of these is misspelt. */
const kindsOfParts = ["type", "failIfEventsMatch", ...actions];

function encodeScheduleChange(given: AnyScheduleChange, action: Action, defaults: Defaults): Wire {
  const change = checked(`a part with ${action}`, given, fieldsOf[action]);
  const wire = snakeCase(change);
  if ("due" in change) wire.due = formatDue(change.due);
  if ("schedule" in change) {
    wire.every = formatDuration(change.every);
    wire.events = change.events?.map((event) => encodeEvent(event, defaults));
    wire.conditions = change.conditions?.map(encodeCondition);
  }
  return wire;
}

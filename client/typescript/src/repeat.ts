// Recognises a repeated append that differs from the stored one only in what this package fills in.
//
// A node compares correlation ids, causation ids and schema versions too. But the first call may
// have run in another delivery, outside a handler, or in a client that filled in nothing. So after
// id-reused the append is sent again as that call would have sent it. The node still compares all
// that the caller has given. Only the data of an event that was stored in an earlier schema version
// is compared here, as the upcasters present it.

import type { CauseIds } from "./cause.js";
import { type FirnError, IdReusedError, isKind } from "./errors.js";
import { canonical } from "./fingerprint.js";
import { parseJson, stringifyJson } from "./json.js";
import { type CommandMark, lastUnchecked } from "./mark.js";
import { type ReadOptions, read } from "./read.js";
import type { Schedule } from "./schedules.js";
import type { Session } from "./session.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Recorded } from "./types.js";
import { decode, type Wire } from "./wire.js";

/** An append as it is sent. The `data` and `metadata` of its events are JSON text already. */
export interface Body {
  events: Wire[];
  conditions: Wire[];
  schedules: Wire[];
}

/** Writes an append, one of its schedules, or an event. */
function jsonOf(part: object): string {
  let json = "{";
  for (const name of Object.keys(part)) {
    const value = (part as Wire)[name];
    if (value === undefined) continue;
    let text = value;
    if (name === "events" || name === "schedules") text = `[${(value as Wire[]).map(jsonOf)}]`;
    else if (name !== "data" && name !== "metadata") text = stringifyJson(value);
    json += `${json.length > 1 ? ',"' : '"'}${name}":${text}`;
  }
  return `${json}}`;
}

/** The order in which the ids of events are derived and listed. Stored commands depend on it. */
export function streamByStream(events: readonly Wire[]): Wire[] {
  if (events.every(({ stream }) => stream === events[0]?.stream)) return events.slice();
  const byStream = new Map<unknown, Wire[]>();
  for (const event of events) {
    const others = byStream.get(event.stream);
    if (others) others.push(event);
    else byStream.set(event.stream, [event]);
  }
  return [...byStream.values()].flat();
}

export function idsOf({ events, schedules }: Body): string[] {
  return [...streamByStream(events), ...schedules].map((part) => String(part.id));
}

/** Sends an append with the ids of its cause, and after id-reused in each of its earlier forms. */
export async function sendWithCause(
  { transport, events: declared }: Session,
  given: Body,
  cause: CauseIds,
  call: CallOptions,
  mark: CommandMark | undefined,
): Promise<Wire> {
  const ids = idsOf(given);
  const send = async (form: Body) => {
    const body = jsonOf(mark ? { ...form, command: mark } : form);
    const answer = await transport.send<Wire>({ method: "POST", path: "append", body, ids }, call);
    if (answer.last_unchecked) transport.warn(lastUnchecked(String(answer.last_unchecked)));
    return answer;
  };

  const sent = withCause(given, cause);
  let refusal: FirnError;
  try {
    return await send(sent);
  } catch (error) {
    if (!isKind(error, "id-reused")) throw error;
    refusal = error;
  }

  const stored = await storedCause(transport, given, refusal, call);
  const first = declared ? await beforeUpcasting(transport, given, call) : given;
  const asStored = withCause(first, stored ?? cause);
  // Events without ids equal any stored ones, but scheduled events do not.
  const forms = [asStored, { ...asStored, events: first.events }, first];
  if (declared) forms.push(...forms.map(withVersionOne));
  const distinct = new Map(forms.map((form) => [jsonOf(form), form]));
  distinct.delete(jsonOf(sent));
  for (const form of distinct.values()) {
    try {
      return await send(form);
    } catch (error) {
      // A schema may refuse a form that was not stored.
      if (!isKind(error, "id-reused", "invalid")) throw error;
    }
  }
  throw cause.correlationId && !stored ? uncertain(refusal) : refusal;
}

/** Fills in the ids that the caller has left out. */
function withCause(body: Body, { correlationId, causationId }: CauseIds): Body {
  if (correlationId === undefined && causationId === undefined) return body;
  const fill = (part: Wire) => {
    const { correlation_id = correlationId, causation_id = causationId } = part;
    return { ...part, correlation_id, causation_id };
  };
  return { ...body, events: body.events.map(fill), schedules: body.schedules.map(fill) };
}

/** Declared events of version 1 are sent without a version, but an earlier call may have named it. */
function withVersionOne(body: Body): Body {
  const named = (events: Wire[]) => events.map((e) => ({ ...e, schema: e.schema ?? 1 }));
  const schedules = body.schedules.map((change) =>
    change.events ? { ...change, events: named(change.events as Wire[]) } : change,
  );
  return { ...body, events: named(body.events), schedules };
}

/** Gives an event the form that is stored under its id, if upcasters turn that into this event. */
async function beforeUpcasting(transport: Transport, body: Body, call: CallOptions): Promise<Body> {
  const content = ({ type, schema, data }: Wire | Recorded) =>
    canonical(parseJson(stringifyJson([type, schema, data ?? {}])));
  const events = [...body.events];
  for (const [i, event] of body.events.entries()) {
    if (Number(event.schema ?? 1) < 2 || event.data_base64 !== undefined) continue;
    const byId = { ...call, id: String(event.id), stream: String(event.stream) };
    const stored = await find(transport, byId);
    if (!stored || stored.schema === event.schema || stored.data instanceof Uint8Array) continue;
    const upcast = await find(transport, { ...byId, raw: false });
    const given = { ...event, data: parseJson(String(event.data ?? null)) };
    if (!upcast || content(upcast) !== content(given)) return body;
    const data =
      stored.data === null || stored.data === undefined ? undefined : stringifyJson(stored.data);
    events[i] = { ...event, type: stored.type, schema: stored.schema || undefined, data };
  }
  return { ...body, events };
}

/** Takes each id from a stored event for which the caller has left it out, if one can be read. */
async function storedCause(
  transport: Transport,
  { events, schedules }: Body,
  { positions }: FirnError,
  call: CallOptions,
): Promise<CauseIds | undefined> {
  // With `at`, the events of a stream that was deleted since are found too.
  const position = positions.at(-1);
  const at = position === undefined ? undefined : { position };
  const storedWithout = async (field: string) => {
    const event = events.find((each) => each[field] === undefined);
    if (!event) return undefined;
    return find(transport, { ...call, id: String(event.id), at });
  };
  const caused = await storedWithout("causation_id");
  const correlated =
    (await storedWithout("correlation_id")) ?? (await storedSetting(transport, schedules, call));
  if (!caused && !correlated) return undefined;
  return {
    correlationId: correlated?.correlationId,
    causationId: (caused ?? correlated)?.causationId,
  };
}

/** Finds the correlation id that a stored schedule has passed on to its events. */
async function storedSetting(
  transport: Transport,
  changes: Wire[],
  call: CallOptions,
): Promise<CauseIds | undefined> {
  for (const change of changes) {
    const events = (change.events ?? []) as Wire[];
    const heir = events.findIndex((event) => event.correlation_id === undefined);
    if (heir < 0 || change.correlation_id !== undefined) continue;
    const id = String(change.id);
    // A setting that was replaced is only in $schedules, which few users may read.
    const stored =
      (await latestSetting(transport, id, call))?.events?.[heir] ??
      (await find(transport, { ...call, id, system: true }));
    if (stored) return stored;
  }
  return undefined;
}

async function latestSetting(transport: Transport, id: string, call: CallOptions) {
  try {
    return decode<Schedule>(await transport.send({ path: "schedule", params: { key: id } }, call));
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return undefined;
  }
}

/** A read by id cannot name a stream, so `stream` is compared here. */
async function find(
  transport: Transport,
  { stream, ...options }: ReadOptions,
): Promise<Recorded | undefined> {
  try {
    for await (const event of read(transport, { raw: true, ...options })) {
      if (stream === undefined || event.stream === stream) return event;
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  return undefined;
}

function isUnreadable(error: unknown): boolean {
  return isKind(error, "forbidden", "not-found", "deleted", "tombstoned");
}

function uncertain(error: FirnError): IdReusedError {
  const message = `${error.message} (the stored event cannot be read, and may differ only in its correlation or causation id)`;
  const { status, stream, ids, positions } = error;
  return new IdReusedError(message, { status, stream, ids, positions });
}

// A node refuses a repeated append whose correlation or causation ids differ from the stored ones.
// But the ids that a caller leaves out depend on where the command runs: in which delivery, in
// none, or in a client that fills in nothing. So the append is sent again with the stored ids, and
// the node compares the rest.

import type { CauseIds } from "./cause.js";
import { type FirnError, IdReusedError, isKind } from "./errors.js";
import { type ReadOptions, read } from "./read.js";
import type { Schedule } from "./schedules.js";
import type { Transport } from "./transport.js";
import type { CallOptions } from "./types.js";
import { decode, type Wire } from "./wire.js";

/** An event or a schedule change as it is sent. */
class Part {
  readonly wire: Wire;
  readonly id: string;
  /** Its stored copy was looked for, and not found. */
  unread = false;
  readonly #hasOwnCorrelation: boolean;
  readonly #hasOwnCausation: boolean;

  constructor(wire: Wire) {
    this.wire = wire;
    this.id = String(wire.id).toLowerCase();
    this.#hasOwnCorrelation = wire.correlation_id !== undefined;
    this.#hasOwnCausation = wire.causation_id !== undefined;
  }

  /** Sets the ids that the caller has left out, and reports whether any has changed. */
  fill({ correlationId, causationId }: CauseIds): boolean {
    const { wire } = this;
    const { correlation_id, causation_id } = wire;
    if (!this.#hasOwnCorrelation) wire.correlation_id = correlationId;
    if (!this.#hasOwnCausation) wire.causation_id = causationId;
    return wire.correlation_id !== correlation_id || wire.causation_id !== causation_id;
  }
}

/** Changes the ids of a refused append, and reports whether it is worth sending again. */
type Remedy = (refusal: FirnError) => Promise<boolean>;

/** Fills in the ids of a cause and calls `send`, again if they may be why it was refused. */
export async function sendWithCause<T>(
  transport: Transport,
  body: { events: Wire[]; schedules: Wire[] },
  cause: CauseIds,
  call: CallOptions,
  send: () => Promise<T>,
): Promise<T> {
  const events = body.events.map((wire) => new Part(wire));
  const changes = body.schedules.map((wire) => new Part(wire));
  const parts = [...events, ...changes];
  for (const part of parts) part.fill(cause);

  // Of schedule changes, a node compares only the events that they set.
  const settings = changes.filter(({ wire }) => wire.schedule !== undefined);
  const forEvents: Remedy[] = [(refusal) => adoptEvents(transport, events, refusal, call)];
  const forSchedules: Remedy[] = [
    () => adoptSettings(transport, settings, call),
    // This comes last, because a setting that was not found may be new, and should keep its ids.
    async () => settings.map((part) => part.unread && part.fill({})).includes(true),
  ];
  for (;;) {
    try {
      return await send();
    } catch (error) {
      if (!isKind(error, "id-reused")) throw error;
      // The error names the ids of events, but not those of schedule changes.
      if (await applyNext(error.ids.length > 0 ? forEvents : forSchedules, error)) continue;
      throw cause.correlationId && parts.some((part) => part.unread) ? uncertain(error) : error;
    }
  }
}

/** Uses up remedies until one has changed something. */
async function applyNext(remedies: Remedy[], refusal: FirnError): Promise<boolean> {
  for (let remedy = remedies.shift(); remedy; remedy = remedies.shift()) {
    if (await remedy(refusal)) return true;
  }
  return false;
}

function uncertain(error: FirnError): IdReusedError {
  const message = `${error.message} (the stored one cannot be read, and may differ only in its correlation or causation id)`;
  const { status, stream, ids, positions } = error;
  return new IdReusedError(message, { status, stream, ids, positions });
}

/** Gives the refused events the ids of the stored ones, or none if those cannot be read. */
async function adoptEvents(
  transport: Transport,
  events: Part[],
  { ids, positions }: FirnError,
  call: CallOptions,
): Promise<boolean> {
  const refusedIds = new Set(ids);
  const refused = events.filter((part) => refusedIds.has(part.id));
  // With `at`, the events of a stream that was deleted since are found too.
  const range = { from: { position: positions[0] ?? 0 }, at: { position: positions.at(-1) ?? 0 } };
  let changed = false;
  for (const stream of new Set(refused.map((part) => String(part.wire.stream)))) {
    const stored = await storedIds(transport, { ...call, ...range, stream, limit: events.length });
    for (const part of refused.filter(({ wire }) => wire.stream === stream)) {
      part.unread = !stored.has(part.id);
      if (part.fill(stored.get(part.id) ?? {})) changed = true;
    }
  }
  return changed;
}

/** Gives settings the correlation id of the stored ones, which their events have inherited. */
async function adoptSettings(
  transport: Transport,
  settings: Part[],
  call: CallOptions,
): Promise<boolean> {
  let changed = false;
  for (const part of settings) {
    // A setting that was replaced is only in $schedules, which few users may read.
    const stored =
      (await latestSetting(transport, part, call)) ??
      (await storedIds(transport, { ...call, id: part.id, system: true, limit: 1 })).get(part.id);
    part.unread = !stored;
    if (stored && part.fill(stored)) changed = true;
  }
  return changed;
}

/** Returns the correlation id that a setting has passed on, if it is still its key's latest. */
async function latestSetting(transport: Transport, { id, wire }: Part, call: CallOptions) {
  try {
    const params = { key: id };
    const stored = decode<Schedule>(await transport.send({ path: "schedule", params }, call));
    const heir = (wire.events as Wire[]).findIndex((event) => event.correlation_id === undefined);
    const event = stored.events?.[heir];
    return event && { correlationId: event.correlationId };
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return undefined;
  }
}

async function storedIds(transport: Transport, options: ReadOptions) {
  const found = new Map<string, CauseIds>();
  try {
    for await (const event of read(transport, { ...options, raw: true })) {
      found.set(event.id, { correlationId: event.correlationId, causationId: event.causationId });
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  return found;
}

function isUnreadable(error: unknown): boolean {
  return isKind(error, "forbidden", "not-found", "deleted", "tombstoned", "conflict");
}

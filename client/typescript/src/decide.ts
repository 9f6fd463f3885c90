import { type AppendOptions, append } from "./append.js";
import { FirnError, InvalidError } from "./errors.js";
import { deriveId } from "./ids.js";
import { eventPages, read, streamInfo } from "./read.js";
import { backOff } from "./time.js";
import type { Transport } from "./transport.js";
import type {
  Appended,
  CallOptions,
  Condition,
  EventShape,
  Expectation,
  Position,
  Query,
  Recorded,
  Scope,
  Write,
  Written,
} from "./types.js";
import { decodeEvent } from "./wire.js";

/** Folds events into the state that a decision needs. */
export interface Decider<S, E extends EventShape = EventShape> {
  /** A function, so that each load has its own state and `evolve` may change it. */
  initial(): S;
  evolve(state: S, event: Recorded<E>): S;
}

/** Returns what to append, or throws to refuse. It may run several times for one command. */
export type Decision<S, E extends EventShape = EventShape> = (
  state: S,
) => readonly Write<E>[] | Promise<readonly Write<E>[]>;

/** Give a `stream`, or a `query` and optionally its scope. */
export type DecideOptions = AppendOptions & {
  /** Decisions before a conflict is thrown. The default is 20. */
  tries?: number;
} & ({ stream: string; query?: undefined } | (Scope & { query: Query }));

interface Loaded<S> {
  state: S;
  /** Of the last event in the state, or 0. */
  position: Position;
  /** One of these two makes an append fail if the state has changed. */
  expect?: Expectation;
  condition?: Condition;
  /** The command's first event, if it is among those that were read. */
  own?: Recorded;
}

export async function decide<S, E extends EventShape>(
  transport: Transport,
  decider: Decider<S, E>,
  options: DecideOptions,
  decision: Decision<S, E>,
): Promise<Appended> {
  const { stream, query, commandId, signal, timeout, tries = 20 } = options;
  if (stream === undefined && query === undefined) {
    throw new InvalidError("decide has nothing to load; give a stream or a query");
  }
  const call = { signal, timeout };
  const earlier = async (own?: Recorded) =>
    commandId === undefined ? undefined : firstResult(transport, commandId, call, own);

  let refusal: unknown;
  let refusedAt: Position | undefined;
  let unchanged = 0;
  for (let tried = 1; ; tried++) {
    const { state, position, expect, condition, own } = await load(transport, decider, options);
    // Asking after the load means that a decision never sees the command's own events.
    const repeated = await earlier(own);
    if (repeated) return repeated;
    // A conflict that recurs on the same state comes from the decision's own conditions.
    unchanged = position === refusedAt ? unchanged + 1 : 0;
    if (unchanged === 2) throw refusal;

    const writes = await decision(state);
    if (writes.length === 0) return { writes: [], schedules: [], position, repeated: false };
    try {
      const guarded = condition ? [...writes, condition] : writes;
      return await append(transport, guarded, { ...call, stream, expect, commandId });
    } catch (error) {
      if (!isKind(error, "conflict", "other-history", "id-reused", "partial-repeat")) throw error;
      if (tried >= tries || isKind(error, "id-reused", "partial-repeat")) {
        // Another copy of the command may have won, with other data such as the time of day.
        const winner = await earlier();
        if (winner) return winner;
        throw error;
      }
      refusal = error;
      refusedAt = position;
    }
    await backOff(tried, signal);
  }
}

async function load<S, E extends EventShape>(
  transport: Transport,
  decider: Decider<S, E>,
  options: DecideOptions & Scope,
): Promise<Loaded<S>> {
  const { stream, category, prefix, query, commandId, signal, timeout } = options;
  const scope = { stream, category, prefix };
  const ownId = commandId === undefined ? undefined : await deriveId(commandId, 0);
  let state = decider.initial();
  let last: Recorded | undefined;
  let mark = {};
  let exists = true;
  try {
    for await (const page of eventPages(transport, { ...scope, query, signal, timeout })) {
      for (const event of page.events.map(decodeEvent<E>)) {
        if (event.id === ownId) return { state, position: event.position, own: event };
        state = decider.evolve(state, event);
        last = event;
      }
      mark = { after: page.after, history: page.history };
    }
  } catch (error) {
    if (last || !isKind(error, "not-found", "deleted")) throw error;
    exists = false;
  }
  const position = last?.position ?? 0;
  if (query || stream === undefined) {
    return { state, position, condition: { failIfEventsMatch: query ?? [], ...scope, ...mark } };
  }
  if (last || !exists) return { state, position, expect: last?.revision ?? "none" };

  // All events are truncated or expired, but the stream keeps its revision. If it has got new
  // events meanwhile, "none" makes the append fail.
  const info = await streamInfo(transport, stream, { signal, timeout });
  const empty = info.life === "live" && info.events === 0;
  return { state, position, expect: empty ? info.revision : "none" };
}

/** Rebuilds the result of a command from its stored events, if it has any. */
async function firstResult(
  transport: Transport,
  commandId: string,
  call: CallOptions,
  own: Recorded | undefined,
): Promise<Appended | undefined> {
  const first = own ?? (await findById(transport, await deriveId(commandId, 0), call));
  if (!first) return undefined;
  const writes: Written[] = [];
  let position = first.position;
  let count = 0;
  for (let start: Recorded | undefined = first; start; ) {
    const { stream, revision } = start;
    const ids = [start.id];
    let last = start;
    let nextId = await deriveId(commandId, ++count);
    const rest = { ...call, stream, from: { revision: revision + 1 }, pageSize: 100 };
    for await (const event of read(transport, rest)) {
      if (event.id !== nextId) break;
      ids.push(event.id);
      last = event;
      nextId = await deriveId(commandId, ++count);
    }
    position = last.position;
    writes.push({
      stream,
      firstRevision: revision,
      lastRevision: last.revision,
      firstPosition: start.position,
      lastPosition: position,
      ids,
    });
    start = await findById(transport, nextId, call);
  }
  return { writes, position, time: first.time, repeated: true, schedules: [] };
}

async function findById(transport: Transport, id: string, call: CallOptions) {
  try {
    for await (const event of read(transport, { ...call, id, limit: 1 })) return event;
  } catch (error) {
    // For a user who may not search, the load and the append still recognise the ids.
    if (!isKind(error, "forbidden", "not-found")) throw error;
  }
  return undefined;
}

function isKind(error: unknown, ...kinds: string[]): boolean {
  return error instanceof FirnError && kinds.includes(error.kind);
}

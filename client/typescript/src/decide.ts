import { type AppendOptions, append } from "./append.js";
import { InvalidError, isKind, ProgramError } from "./errors.js";
import { deriveId } from "./ids.js";
import { checkDecider, type Decider, type Loaded, load } from "./load.js";
import type { DeclaredFold } from "./load-fold.js";
import { Overtaken } from "./pages.js";
import { type ReadOptions, read } from "./read.js";
import type { Session } from "./session.js";
import { backOff } from "./time.js";
import type { Transport } from "./transport.js";
import type {
  Appended,
  CallOptions,
  EventShape,
  Position,
  Query,
  Recorded,
  Scope,
  Write,
  Written,
} from "./types.js";
import type { FirnWarning } from "./warnings.js";

/** Returns what to append, or throws to refuse. It may run several times for one command. */
export type Decision<S, E extends EventShape = EventShape> = (
  state: S,
) => readonly Write<E>[] | Promise<readonly Write<E>[]>;

/** Give a `stream`, or a `query` and optionally its scope. */
export type DecideOptions<N extends string = string> = AppendOptions & {
  /** Loads and decisions before a conflict is thrown. The default is 20. */
  tries?: number;
} & ({ stream: string; query?: undefined } | (Scope & { query: Query<N> }));

export interface Decided extends Appended {
  /** The stream that was loaded lacks its beginning. */
  partial: boolean;
}

export async function decide<S, E extends EventShape>(
  session: Session<E>,
  decider: Decider<S, E> | DeclaredFold<S>,
  options: DecideOptions,
  decision: Decision<S, E>,
): Promise<Decided> {
  const { transport, tracing } = session;
  const { stream, commandId, causedBy, signal, timeout, tries = 20 } = options;
  checkDecider(decider);
  checkOptions(options);
  const call = { signal, timeout };
  const ownId = commandId === undefined ? undefined : await deriveId(commandId, 0);
  const earlier = async (own?: Recorded) =>
    commandId === undefined ? undefined : firstResult(transport, commandId, call, own);

  let refusal: unknown;
  let refusedAt: Position | undefined;
  let unchanged = 0;
  for (let tried = 1; ; tried++) {
    let loaded: Loaded<S>;
    try {
      loaded = await tracing.load({ stream }, () => load(session, decider, options, ownId));
    } catch (error) {
      const overtaken = error instanceof Overtaken;
      if (!overtaken && !isKind(error, "program")) throw error;
      const stored = await earlier(); // a stored command needs no state
      if (stored) return { ...stored, partial: false };
      if (!overtaken || tried >= tries) throw error;
      await backOff(tried, signal);
      continue;
    }
    const { state, position, partial, expect, condition, own } = loaded;
    // Asking after the load means that a decision never sees the command's own events.
    const repeated = await earlier(own);
    if (repeated) return { ...repeated, partial };
    // A conflict that recurs on the same state comes from the decision's own conditions.
    unchanged = position === refusedAt ? unchanged + 1 : 0;
    if (unchanged === 2) throw refusal;

    if (partial && !decider.onPartial) {
      if ("last" in decider && decider.last === true) throw lastIsHidden(String(stream));
      transport.warn(partialState(String(stream)));
    }
    const writes = await decision(partial && decider.onPartial ? decider.onPartial(state) : state);
    if (writes.length === 0)
      return { writes: [], schedules: [], position, repeated: false, partial };
    try {
      const guarded = condition ? [...writes, condition] : writes;
      const done = await append(session, guarded, { ...call, stream, expect, commandId, causedBy });
      return { ...done, partial };
    } catch (error) {
      if (!isKind(error, "conflict", "other-history", "id-reused", "partial-repeat")) throw error;
      if (tried >= tries || isKind(error, "id-reused", "partial-repeat")) {
        // Another copy of the command may have won, with other data such as the time of day.
        const winner = await earlier();
        if (winner) return { ...winner, partial };
        throw error;
      }
      refusal = error;
      refusedAt = position;
    }
    await backOff(tried, signal);
  }
}

/** Other fields are allowed, because programs pass their whole command as the options. */
function checkOptions(options: DecideOptions): void {
  if (options.stream === undefined && options.query === undefined) {
    throw new InvalidError("decide has nothing to load; give a stream or a query");
  }
}

/** Names only the category, so that the console shows it once. */
function partialState(stream: string): FirnWarning {
  const category = JSON.stringify(stream.split("-")[0]);
  const message = `decide has folded a stream of ${category} without its truncated or expired events; give the decider onPartial, to accept or refuse such a state`;
  return { kind: "partial_state", message };
}

/** To start again from the initial state would give out the numbers of a sequence twice. */
function lastIsHidden(stream: string): ProgramError {
  const message = `the last event of ${JSON.stringify(stream)} may be among its truncated or expired ones; append one to continue from, or give the decider onPartial`;
  return new ProgramError(message, { stream });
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
    for await (const event of remaining(transport, rest)) {
      if (event.id !== nextId) break;
      ids.push(event.id);
      last = event;
      nextId = await deriveId(commandId, ++count);
    }
    position = Math.max(position, last.position);
    writes.push({
      stream,
      firstRevision: revision,
      lastRevision: last.revision,
      firstPosition: start.position,
      lastPosition: last.position,
      ids,
    });
    start = await findById(transport, nextId, call);
  }
  return { writes, position, time: first.time, repeated: true, schedules: [] };
}

/** Ends where events were removed meanwhile, which must not make a stored command look refused. */
async function* remaining(transport: Transport, options: ReadOptions): AsyncGenerator<Recorded> {
  try {
    yield* read(transport, options);
  } catch (error) {
    if (!isKind(error, "conflict", "deleted", "tombstoned")) throw error;
  }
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

import { callsShareWork } from "#runtime";
import { type AppendOptions, append, encodeCondition } from "./append.js";
import { copyOf } from "./arguments.js";
import { commandOf, firstResult, warnIfUnchecked } from "./command.js";
import { checkConflictTypes, loadNarrowed } from "./conflicts.js";
import { InvalidError, isKind, ProgramError } from "./errors.js";
import { checkedDecider, type Decider, type Loaded, load } from "./load.js";
import type { DeclaredFold } from "./load-fold.js";
import { Overtaken } from "./pages.js";
import type { WaitForTurn } from "./queues.js";
import type { Session } from "./session.js";
import { backOff } from "./time.js";
import type { Appended, EventShape, Position, Query, Scope, Write } from "./types.js";
import type { FirnWarning } from "./warnings.js";

/** Returns what to append, or throws to refuse. It may run several times for one command. */
export type Decision<S, E extends EventShape = EventShape> = (
  state: S,
) => readonly Write<E>[] | Promise<readonly Write<E>[]>;

/** Give a `stream`, or a `query` and optionally its scope. */
export type DecideOptions<N extends string = string> = AppendOptions & {
  /** What the command was given, as JSON. Its id is then refused with other input, or another class of it. */
  commandInput?: unknown;
  /** New events in the stream are a conflict only if they have one of these types. */
  conflictsWith?: readonly N[];
  /** Loads and decisions before a conflict is thrown. The default is 20. */
  tries?: number;
} & ({ stream: string; query?: undefined } | (Scope & { query: Query<N> }));

export interface Decided extends Appended {
  /** The stream that was loaded lacks its beginning. */
  partial: boolean;
}

export async function decide<S, E extends EventShape>(
  session: Session<E>,
  given: Decider<S, E> | DeclaredFold<S>,
  options: DecideOptions,
  decision: Decision<S, E>,
): Promise<Decided> {
  const decider = checkedDecider(given);
  checkOptions(options, usesOnlyLast(decider));
  const { stream, query, conflictsWith } = options;
  if (conflictsWith !== undefined) checkConflictTypes(conflictsWith, session.events);
  const run = (waitForTurn?: WaitForTurn) =>
    decideInTurn(session, decider, options, decision, waitForTurn);
  const takesTurns = callsShareWork && stream !== undefined && !query;
  return takesTurns ? session.decisions.run(stream, run) : run();
}

async function decideInTurn<S, E extends EventShape>(
  session: Session<E>,
  decider: Decider<S, E> | DeclaredFold<S>,
  options: DecideOptions,
  decision: Decision<S, E>,
  waitForTurn: WaitForTurn | undefined,
): Promise<Decided> {
  const { transport, tracing } = session;
  const { stream, commandId, causedBy, conflictsWith, signal, timeout, tries = 20 } = options;
  const call = { signal, timeout };
  const onlyLast = usesOnlyLast(decider);
  const command = await commandOf(options);
  const ownId = command?.mark.id;
  const decideOn = ({ state, partial }: Loaded<S>) =>
    decision(partial && decider.onPartial ? decider.onPartial(state) : state);
  const decideBefore = async (position: Position) => {
    let loaded: Loaded<S>;
    try {
      loaded = await load(session, decider, options, undefined, position - 1);
    } catch (error) {
      if (isKind(error, "program", "conflict", "tombstoned")) return [];
      throw error;
    }
    try {
      const returned = decideOn(loaded);
      return copyOf(Array.isArray(returned) ? returned : await returned);
    } catch {
      return []; // a refusal has written nothing
    }
  };
  const loadState = () => load(session, decider, options, ownId);
  const loadGuarded = () =>
    conflictsWith && stream !== undefined
      ? loadNarrowed(transport, { ...call, stream, types: conflictsWith }, loadState)
      : loadState();
  const earlier = async (hasState = true) =>
    command && firstResult(transport, command, call, { decideBefore, hasState });

  let lastUnknown = false;
  let refusal: unknown;
  let refusedAt: Position | undefined;
  let unchanged = 0;
  for (let tried = 1; ; tried++) {
    await waitForTurn?.(timeout ?? transport.timeout, signal);
    let loaded: Loaded<S>;
    try {
      loaded = await tracing.load({ stream }, loadGuarded);
    } catch (error) {
      const overtaken = error instanceof Overtaken;
      if (!overtaken && !isKind(error, "program")) throw error;
      const stored = await earlier(overtaken); // a stored command needs no state
      if (stored) return { ...stored, partial: false };
      if (!overtaken || tried >= tries) throw error;
      await backOff(tried, signal);
      continue;
    }
    loaded.partial ||= lastUnknown;
    const { position, partial, expect, condition, narrowed = [], own } = loaded;
    // Asking after the load means that a decision never sees the command's own events.
    const repeated = await earlier();
    if (repeated) return { ...repeated, partial };
    if (own) {
      // The load has stopped at an event that is hidden by now.
      if (tried >= tries) throw new Overtaken(`the event at position ${own.position} was removed`);
      continue;
    }
    // A conflict that recurs on the same state comes from the decision's own conditions.
    unchanged = position === refusedAt ? unchanged + 1 : 0;
    if (unchanged === 2) throw refusal;

    if (partial && !decider.onPartial) {
      if (onlyLast) throw lastIsHidden(String(stream));
      transport.warn(partialState(String(stream)));
    }
    // Nothing is awaited between the decision and its append, since another may reuse its objects.
    const returned = decideOn(loaded);
    const writes = Array.isArray(returned) ? returned : await returned;
    if (!Array.isArray(writes))
      throw new InvalidError("the decision returned no array; return one");
    if (writes.length === 0) {
      const end = { position, checkpointTime: loaded.time };
      return { writes: [], schedules: [], ...end, repeated: false, partial };
    }
    const checksLast = onlyLast && condition && !partial;
    const last = checksLast ? { ...encodeCondition(condition), after: position } : undefined;
    try {
      const guarded = [...writes, ...(condition ? [condition] : narrowed)];
      const target = { stream, expect, commandId, causedBy, ...call };
      const mark = last ? { ...command?.mark, last } : command?.mark;
      const done = await append(session, guarded, target, mark, async (stored) => {
        if (command && stored.repeated) await warnIfUnchecked(transport, command, stored, call);
      });
      return { ...done, partial };
    } catch (error) {
      if (last && decider.onPartial && isKind(error, "program")) {
        lastUnknown = true;
        continue;
      }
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

function usesOnlyLast(decider: object): boolean {
  return "last" in decider && decider.last === true;
}

function checkOptions(options: DecideOptions & Scope, onlyLast: boolean): void {
  if (options.stream === undefined && options.query === undefined) {
    throw new InvalidError("decide has nothing to load; pass a stream or a query");
  }
  if (options.stream !== undefined && (options.category ?? options.prefix) !== undefined) {
    throw new InvalidError("decide has a stream, and a category or prefix; pass only one of them");
  }
  if (options.conflictsWith !== undefined && (options.query || onlyLast)) {
    throw new InvalidError(
      "conflictsWith cannot be combined with a query or last; remove one of them",
    );
  }
}

/** Names only the category, so that the console shows it once. */
function partialState(stream: string): FirnWarning {
  const category = JSON.stringify(stream.split("-")[0]);
  const message = `decide loaded a stream of ${category} without its truncated or expired events; set onPartial on the decider to accept or reject such a state`;
  return { kind: "partial_state", message };
}

/** To start again from the initial state would give out the numbers of a sequence twice. */
function lastIsHidden(stream: string): ProgramError {
  const message = `the last event of ${JSON.stringify(stream)} may be among its truncated or expired ones; append one to continue from, or set onPartial on the decider`;
  return new ProgramError(message, { stream });
}

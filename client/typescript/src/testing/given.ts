import assert from "node:assert/strict";
import { encode } from "../append.js";
import { checked, copyOf, type Known, object, text } from "../arguments.js";
import type { Decision } from "../decide.js";
import { InvalidError } from "../errors.js";
import { type Events, typed } from "../events.js";
import { newId } from "../ids.js";
import { checkedDecider, type Decider } from "../load.js";
import type { DeclaredFold } from "../load-fold.js";
import { fieldsOf } from "../options.js";
import { asStored } from "../shape.js";
import type { EventShape, NewEvent, Recorded, Write } from "../types.js";
import { startFirn } from "./server.js";

const defaultStream = "test-1";

export interface GivenOptions<E extends EventShape = EventShape> {
  events?: Events<E>;
  /** For a declared fold: the directory for `firn apply` that has it. */
  definitions?: string;
  /** The stream of events that name none, and the one whose state a declared fold computes. */
  stream?: string;
}

/**
 * Tests a decision: `await given(decider, past).when(decision).expect(writes)`.
 * The last step is not called `then`, because `await` would take the object for a promise.
 * With `events`, the past and the decision's writes are checked and converted as by a client.
 * A decider needs no server. For a declared fold, each case starts a temporary store of its own.
 */
export function given<S, E extends EventShape>(
  givenDecider: Decider<S, E> | DeclaredFold<S>,
  givenPast: readonly NewEvent<NoInfer<E>>[] = [],
  givenOptions: GivenOptions<NoInfer<E>> = {},
) {
  const decider = checkedDecider(givenDecider);
  const past = copyOf(givenPast).map((event) => checked("an event", event, fieldsOf.stored));
  const known: Known<GivenOptions> = { events: object, definitions: text, stream: text };
  const options = checked("given", givenOptions, known);
  const { events } = options;
  const stream = options.stream ?? ("evolve" in decider ? defaultStream : onlyStream(past));
  const load = async () => {
    if (!("evolve" in decider)) return foldInStore(decider, stream, past, options);
    const recorded = record(past, stream, events).slice(decider.last === true ? -1 : 0);
    return recorded.reduce((s, e) => decider.evolve(s, e), decider.initial());
  };
  return {
    when(decision: Decision<S, E>) {
      const run = async (state: Promise<S>) => {
        const writes = await decision(await state);
        encode(writes, { stream, declared: events }); // it refuses what a client would
        return writes;
      };
      return {
        /** The decision returns exactly these writes. */
        async expect(writes: readonly Write<E>[]): Promise<void> {
          const expected = copyOf(writes);
          assert.deepEqual(await run(load()), expected);
        },
        /** The decision throws an error of this class, or with such a message. */
        async throws(expected: RegExp | (new (...args: never[]) => Error)): Promise<void> {
          const state = load();
          if (!("evolve" in decider)) await state; // a store that fails is no refusal
          await assert.rejects(run(state), expected);
        },
      };
    },
  };
}

function onlyStream(past: readonly NewEvent[]): string {
  const [stream, ...others] = new Set(past.flatMap((event) => event.stream ?? []));
  if (stream !== undefined && others.length === 0) return stream;
  throw new InvalidError('a declared fold needs one stream; name it, as in { stream: "cart-1" }');
}

async function foldInStore<S, E extends EventShape>(
  fold: DeclaredFold<S>,
  stream: string,
  past: readonly NewEvent<E>[],
  { definitions, events }: GivenOptions<E>,
): Promise<S> {
  if (definitions === undefined) {
    throw new InvalidError(
      `definitions is missing; pass the directory that declares the fold ${fold.fold}`,
    );
  }
  const streams = new Set(past.map((event) => event.stream ?? stream));
  if (streams.size > 0 && !streams.has(stream)) {
    const advice = `name one of ${JSON.stringify([...streams])}`;
    throw new InvalidError(`no given event is in the stream ${JSON.stringify(stream)}; ${advice}`);
  }
  const { firn, stop } = await startFirn({ definitions, events });
  try {
    if (past.length > 0) await firn.append(past.map((event) => ({ stream, ...event })));
    let loaded!: S;
    await firn.decide(fold, { stream }, (state) => {
      loaded = state;
      return [];
    });
    return loaded;
  } finally {
    await stop();
  }
}

/** Data passes through JSON, so that a Date in it becomes text as it would in the store. */
function record<E extends EventShape>(
  past: readonly NewEvent[],
  otherwise: string,
  events?: Events<E>,
): Recorded<E>[] {
  const revisions = new Map<string, number>();
  return past.map((given, index) => {
    const { stream = otherwise } = given;
    const event = events?.stamp({ ...given, stream }) ?? given;
    const revision = revisions.get(stream) ?? 0;
    revisions.set(stream, revision + 1);
    const recorded = {
      ...{ id: newId(), schema: 0, time: new Date(), tags: [], metadata: null },
      ...event,
      ...{ stream, revision, position: index + 1 },
      data: asStored(event.data),
    };
    return typed(events, recorded as Recorded);
  });
}

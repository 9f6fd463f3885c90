import assert from "node:assert/strict";
import { isEvent } from "../append.js";
import type { Decision } from "../decide.js";
import { type Events, typed } from "../events.js";
import { newId } from "../ids.js";
import type { Decider } from "../load.js";
import { asStored } from "../shape.js";
import type { EventShape, NewEvent, Recorded, Write } from "../types.js";

const defaultStream = "test-1";

/**
 * Tests a decision without a server: `await given(decider, past).when(decision).expect(writes)`.
 * The last step is not called `then`, because `await` would take the object for a promise.
 * With `events`, the past and the decision's writes are checked and converted as by a client.
 */
export function given<S, E extends EventShape>(
  decider: Decider<S, E>,
  past: readonly NewEvent<NoInfer<E>>[] = [],
  { events }: { events?: Events<NoInfer<E>> } = {},
) {
  return {
    when(decision: Decision<S, E>) {
      const run = async () => {
        const recorded = record(past, events).slice(decider.last === true ? -1 : 0);
        const state = recorded.reduce((s, e) => decider.evolve(s, e), decider.initial());
        const writes = await decision(state);
        for (const event of writes.flatMap(eventsOf))
          events?.stamp({ stream: defaultStream, ...event });
        return writes;
      };
      return {
        /** The decision returns exactly these writes. */
        async expect(writes: readonly Write<E>[]): Promise<void> {
          assert.deepEqual(await run(), writes);
        },
        /** The decision throws an error of this class, or with such a message. */
        async throws(expected: RegExp | (new (...args: never[]) => Error)): Promise<void> {
          await assert.rejects(run, expected);
        },
      };
    },
  };
}

function eventsOf(write: Write): readonly NewEvent[] {
  if (isEvent(write)) return [write];
  return "schedule" in write ? write.events : [];
}

/** Data passes through JSON, so that a Date in it becomes text as it would in the store. */
function record<E extends EventShape>(
  past: readonly NewEvent[],
  events?: Events<E>,
): Recorded<E>[] {
  const revisions = new Map<string, number>();
  return past.map((given, index) => {
    const { stream = defaultStream } = given;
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

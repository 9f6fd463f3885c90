import assert from "node:assert/strict";
import type { Decision } from "../decide.js";
import { newId } from "../ids.js";
import { parseJson, stringifyJson } from "../json.js";
import type { Decider } from "../load.js";
import type { EventShape, NewEvent, Recorded, Write } from "../types.js";

/**
 * Tests a decision without a server: `await given(decider, events).when(decision).expect(writes)`.
 * The last step is not called `then`, because `await` would take the object for a promise.
 */
export function given<S, E extends EventShape>(
  decider: Decider<S, E>,
  events: readonly NewEvent<NoInfer<E>>[] = [],
) {
  return {
    when(decision: Decision<S, E>) {
      const run = async () => {
        const state = record(events).reduce((s, e) => decider.evolve(s, e), decider.initial());
        return decision(state);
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

/** Data passes through JSON, so that a Date in it becomes text as it would in the store. */
function record<E extends EventShape>(events: readonly NewEvent<E>[]): Recorded<E>[] {
  const revisions = new Map<string, number>();
  return events.map((event, index) => {
    const { stream = "test-1", data = null } = event;
    const revision = revisions.get(stream) ?? 0;
    revisions.set(stream, revision + 1);
    return {
      ...{ id: newId(), schema: 0, time: new Date(), tags: [], metadata: null },
      ...event,
      ...{ stream, revision, position: index + 1 },
      data: data instanceof Uint8Array ? data : parseJson(stringifyJson(data)),
    } as Recorded<E>;
  });
}

// The position that a read returns for an append condition.

import { InvalidError } from "./errors.js";
import type { Events } from "./events.js";
import { type ReadOptions, read } from "./read.js";
import type { Transport } from "./transport.js";
import type { EventShape, Position, Recorded } from "./types.js";

export interface Reading<T> extends AsyncGenerator<T, void> {
  /** Returns the position for `failIfEventsMatch`. Throws unless a read by query has finished. */
  after(): Position;
  /** Returns the id of the history that `after()` belongs to. */
  history(): string;
}

export function reading<E extends EventShape>(
  transport: Transport,
  options: ReadOptions,
  events?: Events<E>,
): Reading<Recorded<E>> {
  let reached: { after: Position; history: string } | undefined;
  let refusal: string | undefined = "it has not finished; iterate to its end, or pass a limit";
  const generator = read(transport, options, events, ({ after, history }) => {
    if (after !== undefined && history !== undefined) reached = { after, history };
    refusal = whyMatchesAreSkipped(options);
  });
  function end() {
    if (refusal !== undefined || reached === undefined) {
      const why = refusal ?? "it has no query; pass the condition's query, such as [{ all: true }]";
      throw new InvalidError(`the read has no position for a condition, because ${why}`);
    }
    return reached;
  }
  return Object.assign(generator, { after: () => end().after, history: () => end().history });
}

function whyMatchesAreSkipped(options: ReadOptions): string | undefined {
  const { limit, backwards, from = "end" } = options;
  if (limit === 0) return "its limit is 0; pass at least 1";
  if (backwards && from !== "end") return "it skips the events after from; pass at instead of from";
  if (options.query && options.types) {
    return "types can hide events that match the query; put the types into the query's items";
  }
  const filters = ["raw", "typePrefixes", "id", "correlation", "causation"] as const;
  const filter = filters.find((name) => options[name]);
  return filter && `${filter} can hide matching events; read without it`;
}

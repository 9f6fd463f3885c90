// Lets the decisions for one stream take turns, so that they do not conflict with each other.

import { newLocalStorage } from "#runtime";
import { TimeoutError } from "./errors.js";
import { waitAtMost } from "./time.js";

// How long decisions wait in a queue that does not move. The first one may be waiting for one of
// them, or for a store that is down. The queue only avoids conflicts, so passing it is safe.
const stallMaxMs = 5000;

/** Resolves when the decision may make its next try. */
export type WaitForTurn = (timeout: number, signal: AbortSignal | undefined) => Promise<void>;

interface Queue {
  /** In order of arrival, and never empty. */
  places: Set<Place>;
  /** When the first decision got its turn, or last began a try. */
  moved: number;
}

class Place {
  hasTurn = false;
  hasLeft = false;
  readonly #admission = Promise.withResolvers<void>();
  readonly admitted = this.#admission.promise;

  admit(): void {
    this.hasTurn = true;
    this.#admission.resolve();
  }
}

/** The place of the decision that has started the running code. */
const surrounding = newLocalStorage<Place>();

/** Has a queue for each stream that is being decided on. */
export class Queues {
  readonly #byStream = new Map<string, Queue>();

  /** Calls `decide` with a place at the end of the stream's queue. */
  async run<T>(stream: string, decide: (waitForTurn: WaitForTurn) => Promise<T>): Promise<T> {
    const queue = this.#byStream.get(stream) ?? { places: new Set(), moved: 0 };
    const place = new Place();
    this.#byStream.set(stream, queue);
    queue.places.add(place);
    if (queue.places.size === 1) admitFirst(queue);

    const outer = surrounding?.getStore();
    const waitForTurn: WaitForTurn = async (timeout, signal) => {
      const end = performance.now() + timeout;
      while (!place.hasTurn) {
        signal?.throwIfAborted();
        const now = performance.now();
        const stalledAt = queue.moved + Math.min(stallMaxMs, timeout / 2);
        // A decision that holds a turn must not wait for a second one.
        const isNested = outer !== undefined && !outer.hasLeft;
        if (isNested || !(now < stalledAt)) return;
        if (now >= end) throw crowded(stream);
        await waitAtMost(place.admitted, Math.min(end, stalledAt) - now, signal);
      }
      queue.moved = performance.now();
    };
    try {
      return await (surrounding?.run(place, decide, waitForTurn) ?? decide(waitForTurn));
    } finally {
      place.hasLeft = true;
      queue.places.delete(place);
      if (queue.places.size === 0) this.#byStream.delete(stream);
      else if (place.hasTurn) admitFirst(queue);
    }
  }
}

function admitFirst(queue: Queue): void {
  const [first] = queue.places;
  queue.moved = performance.now();
  first?.admit();
}

function crowded(stream: string): TimeoutError {
  const message = `too many decisions for ${JSON.stringify(stream)} were waiting in this client, and nothing was done; make fewer at once, or raise the timeout`;
  return new TimeoutError(message, { stream });
}

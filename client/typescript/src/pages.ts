// The pages of a decision's load, which must all be of one state of the store.

import { ConflictError, isKind } from "./errors.js";
import { comparable } from "./json.js";
import type { EventPage } from "./read.js";
import type { Wire } from "./wire.js";

/** Reads a page of the load's selection, with further parameters. */
export type GetPage = (params: Wire) => Promise<EventPage>;

/** Events were removed or changed during a load, which has to start again. */
export class Overtaken extends ConflictError {
  override name = "ConflictError";

  constructor(how: string) {
    super(`the events changed while they were loaded; decide again: ${how}`);
  }
}

/** The load has moved to a node of an earlier release. */
export class PinRefused extends Error {}

/** With a pin, a node answers as of the first page, or with a conflict. */
export async function* pinnedPages(get: GetPage, first: EventPage): AsyncGenerator<EventPage> {
  yield first;
  for (let page = first; page.more; ) {
    page = await laterPage(get, { from: page.next, history: first.history, pin: page.pin });
    yield page;
  }
}

/** Without a pin, each page is read before and after the last one. If equal, it held in between. */
export async function* comparedPages(get: GetPage, first: EventPage): AsyncGenerator<EventPage> {
  const { history } = first;
  const digests = new Map<string | undefined, string>();
  let last = first;
  for (let from: string | undefined; last.more; ) {
    digests.set(from, digest(last));
    from = last.next;
    last = await laterPage(get, { from, history });
  }
  for (const [from, before] of digests) {
    const page = await laterPage(get, { from, history });
    if (digest(page) !== before)
      throw new Overtaken(`the page from ${from ?? "the start"} differs`);
    yield page;
  }
  yield last;
}

async function laterPage(get: GetPage, params: Wire): Promise<EventPage> {
  try {
    return await get(params);
  } catch (error) {
    // Nodes refuse parameters that they do not know.
    if (params.pin !== undefined && isKind(error, "invalid")) throw new PinRefused();
    if (isKind(error, "conflict", "other-history", "deleted", "not-found")) {
      throw new Overtaken(error.message);
    }
    throw error;
  }
}

/** The hash is FNV-1a, because a page from plain http has no `crypto.subtle`. */
function digest({ events, next }: EventPage): string {
  const text = comparable(events);
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return [next, events.length, text.length, hash].join();
}

// The pages of a decision's load, which must all be of one state of the store.

import { ConflictError, isKind } from "./errors.js";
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

/** With a pin, a node answers as of the first page, or with a conflict. */
export async function* pinnedPages(get: GetPage, first: EventPage): AsyncGenerator<EventPage> {
  yield first;
  for (let page = first; page.more;) {
    if (page.pin === undefined) throw new Overtaken("a page may lack removed events");
    page = await laterPage(get, { from: page.next, history: first.history, pin: page.pin });
    yield page;
  }
}

async function laterPage(get: GetPage, params: Wire): Promise<EventPage> {
  try {
    return await get(params);
  } catch (error) {
    if (isKind(error, "conflict", "other-history", "deleted", "not-found")) {
      throw new Overtaken(error.message);
    }
    throw error;
  }
}

// Continuing after a page of events, in a way that reveals a restore or a rollback of the store.

import type { Wire } from "./wire.js";

export interface Resumable {
  next: string;
  history: string;
  checkpoint_time?: string;
}

/** Returns the parameters for the next page. */
export function afterPage(page: Resumable): Wire {
  return { from: page.next, history: page.history, "checkpoint-time": page.checkpoint_time };
}

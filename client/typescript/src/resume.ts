// Continuing after a page of events, in a way that reveals a restore or a rollback of the store.

import type { Wire } from "./wire.js";

export interface Resumable {
  next: string;
  history: string;
  checkpoint_time?: string;
  began?: string;
}

/** Returns the parameters for the next page. */
export function afterPage({ next, history, checkpoint_time, began }: Resumable): Wire {
  return { from: next, history, "checkpoint-time": checkpoint_time, began };
}

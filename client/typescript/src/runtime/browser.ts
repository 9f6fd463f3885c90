// What the client takes from its runtime. Each file here has the same exports, and the conditions
// of "#runtime" in package.json choose one. This one is for browsers, and is the default.

import type { AsyncLocalStorage } from "node:async_hooks";

export { viaFetch as startExchange } from "../via-fetch.js";

/** Whether a call may wait for a promise, a timer or I/O that another call has started. */
export const callsShareWork: boolean = true;

/** For each request. A browser sends its own User-Agent. */
export const commonHeaders: Readonly<Record<string, string>> = {};

/** `fetch` has no call for that. */
export function dropIdleConnections(_address: string): void {}

export function newLocalStorage<T>(): AsyncLocalStorage<T> | undefined {
  return undefined;
}

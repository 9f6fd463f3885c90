// Bun, and what the other servers share with it.

import { AsyncLocalStorage } from "node:async_hooks";

export { callsShareWork, dropIdleConnections, startExchange } from "./browser.js";

/** Some firewalls refuse a request without these. */
export const commonHeaders: Readonly<Record<string, string>> = {
  Accept: "*/*",
  "User-Agent": "firn-typescript",
};

export function newLocalStorage<T>(): AsyncLocalStorage<T> | undefined {
  return new AsyncLocalStorage();
}

// Bun, and what the other servers share with it.

import type { AsyncLocalStorage } from "node:async_hooks";

export { callsShareWork, dropIdleConnections, startExchange } from "./browser.js";

/** Some firewalls refuse a request without these. */
export const commonHeaders: Readonly<Record<string, string>> = {
  Accept: "*/*",
  "User-Agent": "firn-typescript",
};

export function newLocalStorage<T>(): AsyncLocalStorage<T> | undefined {
  // An import would keep a Worker without nodejs_compat from starting.
  const hooks = globalThis.process?.getBuiltinModule?.("node:async_hooks");
  return hooks && new hooks.AsyncLocalStorage();
}

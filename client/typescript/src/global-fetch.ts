// Tells whether a program has changed what Node.js's `fetch` does. If so, or in any doubt, the
// client must use `fetch`, or it would bypass a proxy, a mock, TLS settings or tracing.

// All copies of undici keep the global dispatcher here, for two versions of its interface.
// Node.js's proxy settings replace it too.
const firstKey = Symbol.for("undici.globalDispatcher.1");
const secondKey = Symbol.for("undici.globalDispatcher.2");
const globals = globalThis as { fetch?: unknown; [firstKey]?: object; [secondKey]?: object };

const channels = globalThis.process?.getBuiltinModule?.("node:diagnostics_channel");
const requests = channels?.channel("undici:request:create"); // tracing libraries listen here

let examined: { fetch: unknown; first: unknown; second: unknown; isPlain: boolean } | undefined;

/** It is cheap enough to ask for each request, since a program can make its change at any time. */
export function isFetchUntouched(): boolean {
  if (!requests || requests.hasSubscribers) return false;
  const { fetch, [firstKey]: first, [secondKey]: second } = globals;
  if (
    !examined ||
    examined.fetch !== fetch ||
    examined.first !== first ||
    examined.second !== second
  ) {
    const standsForSecond = second && first?.constructor?.name === "Dispatcher1Wrapper";
    const isPlain = isBuiltIn(fetch) && isDefault(second) && (standsForSecond || isDefault(first));
    examined = { fetch, first, second, isPlain };
  }
  return examined.isPlain;
}

/** It may have been replaced before this module was loaded, so only its source can tell. */
function isBuiltIn(fetch: unknown): boolean {
  if (typeof fetch !== "function") return false;
  return Function.prototype.toString.call(fetch).includes("require('internal/deps/undici/undici')");
}

/** Loading undici installs an `Agent` without options. */
function isDefault(dispatcher: object | undefined): boolean {
  if (dispatcher === undefined) return true;
  const agent = dispatcher as Record<string | symbol, unknown>;
  const { constructor: Class, dispatch } = Object.getPrototypeOf(agent) ?? {};
  if (Class?.name !== "Agent" || agent.dispatch !== dispatch) return false;
  const keys = Object.getOwnPropertySymbols(agent);
  const [options, factory] = ["options", "factory"].map((name) => {
    const key = keys.find(({ description }) => description === name);
    return key && agent[key];
  });
  if (!options || typeof factory !== "function" || factory.name !== "defaultFactory") return false;
  return Object.values(options).every((v) => v === undefined || v === Number.POSITIVE_INFINITY);
}

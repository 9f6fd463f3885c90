// The parts of Node.js that the client's own connections need. An import, or a bare `process` or
// `Buffer`, would make bundlers look for them. Use these only after `isFetchUntouched` has said yes.

export const Bytes = globalThis.Buffer;

export const builtIn: NodeJS.Process["getBuiltinModule"] = (id: string) =>
  globalThis.process.getBuiltinModule(id) as never;

/** Keeps no process alive. The global `setTimeout` may be that of jsdom, which cannot do that. */
export function backgroundTimer(run: () => void, ms: number): NodeJS.Timeout {
  return builtIn("node:timers").setTimeout(run, ms).unref();
}

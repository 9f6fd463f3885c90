/** Says that a result may be incomplete, or not what was meant. */
export interface FirnWarning {
  /** A name such as "partial_rows". Later releases may add kinds. */
  kind: string;
  message: string;
}

const rememberedMax = 1000;

/**
 * Returns a listener whose failure is only logged. Listeners also run in background tasks, where an
 * error would end the process, and after a change was made, where it would hide the outcome.
 */
export function logFailures<A extends unknown[]>(name: string, listener?: (...args: A) => unknown) {
  const log = (error: unknown) => console.error("firn: %s failed:", name, error);
  const call = async (args: A) => listener?.(...args);
  return (...args: A): void => void call(args).catch(log);
}

/** Returns a handler that prints each message once, so that a busy page does not flood the log. */
export function warnOnConsole(): (warning: FirnWarning) => void {
  const printed = new Set<string>();
  return ({ message }) => {
    const cause = message.replace(/\b\d+\b/g, ""); // a count can grow with every event
    if (printed.has(cause)) return;
    if (printed.size === rememberedMax) printed.clear();
    printed.add(cause);
    console.warn("firn: %s", message);
  };
}

/** Says that a result may be incomplete, or not what was meant. */
export interface FirnWarning {
  /** A name such as "failed_rows". Later releases may add kinds. */
  kind: string;
  message: string;
}

const rememberedMax = 1000;

const given = new WeakMap<object, Set<string>>();

/** Gives a handler each message about the program's own code once. */
export function warnOnce(warn: (warning: FirnWarning) => void, warning: FirnWarning): void {
  const messages = given.get(warn) ?? new Set();
  if (messages.has(warning.message) || messages.size === rememberedMax) return;
  given.set(warn, messages.add(warning.message));
  warn(warning);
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

/** Says that a result may be incomplete, or not what was meant. */
export interface FirnWarning {
  /** A name such as "failed_rows". Later releases may add kinds. */
  kind: string;
  message: string;
}

const rememberedMax = 1000;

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

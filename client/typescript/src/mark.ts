import type { FirnWarning } from "./warnings.js";
import type { Wire } from "./wire.js";

/** What a node compares to tell a retry from another command: the field `command` of an append. */
export interface CommandMark {
  id?: string;
  target?: string;
  input?: string;
  last?: Wire;
}

export function lastUnchecked(stream: string): FirnWarning {
  const message = `decide has stored its events, but could not check for a later match in streams such as "${stream}". Events were removed or erased there, or the query lacks the new name of a renamed type. Look for a number that was issued twice; then add that name, or narrow the query`;
  return { kind: "last_unchecked", message };
}

import { ConstraintError, isKind, UnsupportedError } from "./errors.js";
import { newId } from "./ids.js";
import type { Transport } from "./transport.js";
import type { CallOptions } from "./types.js";
import type { FirnWarning } from "./warnings.js";
import type { Wire } from "./wire.js";

/** What a node compares to tell a retry from another command: the field `command` of an append. */
export interface CommandMark {
  id?: string;
  target?: string;
  input?: string;
  last?: Wire;
}

export function oldNodeError(): UnsupportedError {
  return new UnsupportedError(
    "the node is too old to check a command's input, or the last event of a query; nothing was done. Upgrade all nodes first",
  );
}

export function lastUnchecked(stream: string): FirnWarning {
  const message = `decide has stored its events, but could not check for a later match in streams such as "${stream}". Events were removed or erased there, or the query lacks the new name of a renamed type. Look for a number that was issued twice; then add that name, or narrow the query`;
  return { kind: "last_unchecked", message };
}

/** Sends an append with a mark. A node of an earlier release gets it without, unless it is needed. */
export async function sendMarked(
  transport: Transport,
  mark: CommandMark | undefined,
  call: CallOptions,
  send: (fields: Wire) => Promise<Wire>,
): Promise<Wire> {
  if (!mark) return send({});
  try {
    const answer = await send({ command: mark });
    if (answer.last_unchecked) transport.warn(lastUnchecked(String(answer.last_unchecked)));
    return answer;
  } catch (error) {
    if (error instanceof ConstraintError) throw error; // so the node knows marks
    if (!isKind(error, "invalid") || (await knowsCommands(transport, mark, call))) throw error;
  }
  if (mark.input || mark.last) throw oldNodeError();
  return send({});
}

/** Without a need for the mark it does not ask, because the leader may be older than who answers. */
async function knowsCommands(transport: Transport, mark: CommandMark, call: CallOptions) {
  if (!mark.input && !mark.last) return false;
  try {
    await transport.send({ path: "events", params: { id: newId(), target: newId() } }, call);
    return true;
  } catch (error) {
    if (!isKind(error, "invalid")) throw error;
    return false;
  }
}

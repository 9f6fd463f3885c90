// Refuses a projection that names a misspelt type, whose handler would get nothing.

import type { Transport } from "../transport.js";
import type { Plan } from "./definition.js";
import { ProjectionError } from "./errors.js";

const typesMax = 256; // of a request
const timeoutMs = 10_000; // a node gives up after 5 s

/** A node reports a type without events only if it cannot occur, or if a similar one exists. */
export async function checkTypes(transport: Transport, plan: Plan, signal: AbortSignal) {
  const { name, filter, types } = plan;
  const category = filter.category ?? /^([^-]+)-/.exec(String(filter["stream-prefix"] ?? ""))?.[1];
  const body = { category, types: types.slice(0, typesMax) };
  const call = { method: "POST", path: "checks/types", body, patienceMs: timeoutMs };
  const { notes } = await transport
    .send<{ notes: string[] }>(call, { signal, timeout: timeoutMs })
    .catch(() => ({ notes: [] })); // the user may be unable to read the whole category
  // A note that names no type says that the node gave up.
  const note = notes.find((text) => types.some((type) => text.includes(JSON.stringify(type))));
  if (note === undefined) return;
  throw new ProjectionError(
    `projection ${name} names a type that matches nothing: ${note} (if the name is right, declare a schema for that type, such as {type: NAME, version: 1, schema: {}})`,
  );
}

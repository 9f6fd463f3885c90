// Guards a decision's append against events of some types, instead of against any new event.

import { InvalidError, isKind } from "./errors.js";
import type { Events } from "./events.js";
import type { Loaded } from "./load.js";
import { head, streamInfo } from "./read.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Condition, EventShape } from "./types.js";

export function checkConflictTypes(
  types: readonly string[],
  declared: Events<EventShape> | undefined,
): void {
  if (types.length === 0) {
    throw new InvalidError(
      "conflictsWith names no type; pass a list of at least one, or append without a decision",
    );
  }
  const unknown = types.find((type) => declared && !declared.has(type));
  if (unknown !== undefined) {
    throw new InvalidError(
      `conflictsWith names ${JSON.stringify(unknown)}, which is not declared; declare it, or correct its name`,
    );
  }
}

/** Replaces the exact revision by conditions, unless the state has no event or events expire. */
export async function loadNarrowed<S>(
  transport: Transport,
  { stream, types, ...call }: CallOptions & { stream: string; types: readonly string[] },
  load: () => Promise<Loaded<S>>,
): Promise<Loaded<S>> {
  // These come first, so that a change during the other reads fails the append too.
  const [sameLife, samePolicies, { position, history }] = await Promise.all([
    unchanged(transport, `$$${stream}`, call),
    unchanged(transport, "$categories", call),
    head(transport, call),
  ]);
  const [mayMiss, loaded] = await Promise.all([mayMissEvents(transport, stream, call), load()]);
  if (loaded.position === 0 || mayMiss) return loaded;
  const after = Math.max(position, loaded.position);
  const condition = { failIfEventsMatch: [{ types }], stream, after, history };
  return { ...loaded, expect: "exists", narrowed: [condition, sameLife, samePolicies] };
}

/** A condition would miss an event that a retention policy hides at once. */
async function mayMissEvents(
  transport: Transport,
  stream: string,
  call: CallOptions,
): Promise<boolean> {
  try {
    return (await streamInfo(transport, stream, call)).expires === true;
  } catch (error) {
    if (!isKind(error, "not-found") && !isKind(error, "deleted")) throw error;
    return true;
  }
}

/** System streams record deletes, erasures and retention, which hide events from a condition. */
async function unchanged(
  transport: Transport,
  stream: string,
  call: CallOptions,
): Promise<Condition> {
  try {
    return { stream, expect: (await streamInfo(transport, stream, call)).revision };
  } catch (error) {
    if (!isKind(error, "not-found")) throw error;
    return { stream, expect: "none" };
  }
}

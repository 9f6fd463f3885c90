// Stops a projection whose tables would keep what was erased or deleted.

import { isKind } from "../errors.js";
import { decodeChange, type FollowPage } from "../follow.js";
import { afterPage } from "../resume.js";
import type { Transport } from "../transport.js";
import type { Recorded } from "../types.js";
import { decodeEvent, selectionParams } from "../wire.js";
import type { Item, Plan } from "./definition.js";
import { UnhandledError } from "./errors.js";
import { beganOf, type Page } from "./page.js";

export async function checkRemovals(via: Transport, plan: Plan, page: Page, signal: AbortSignal) {
  for (const item of page.items) {
    if (item.kind === "event" || item.position <= page.start.position) continue;
    if (item.kind === "change" && item.change !== "delete" && item.change !== "tombstone") continue;
    const kind = item.kind === "erasure" ? "erasures" : "deletes";
    if (plan.passes[kind] || !(await mayHaveApplied(via, plan, page, item, signal))) continue;
    throw new UnhandledError(
      `projection ${plan.name} has stopped at position ${item.position}: the tables may hold events that were erased or deleted in stream ${JSON.stringify(item.stream)}; rebuild the projection, or add ${kind === "erasures" ? "onErasure" : "onChange"}, or ignore: ["${kind}"]`,
    );
  }
}

/** Follows the stream as the set did, which also shows deleted events. */
async function mayHaveApplied(
  transport: Transport,
  { selection }: Plan,
  { history, start }: Page,
  removal: Exclude<Item, { kind: "event" }>,
  signal: AbortSignal,
): Promise<boolean> {
  const erased = removal.kind === "erasure" ? removal : undefined;
  const isTombstone = removal.kind === "change" && removal.change === "tombstone";
  let { types, query } = selection;
  if (erased) {
    const hasTypes = query?.every((item) => item.types?.length); // it may have taken the tags
    query = hasTypes ? query?.map((item) => ({ types: item.types })) : undefined;
  }
  const params = {
    ...selectionParams({ stream: removal.stream, types, query }),
    ...{ history, began: beganOf(start), erasures: true },
    // An erasure comes directly before its tombstone.
    from: isTombstone ? `@${Math.max(1, removal.position - 1)}` : erased?.firstRevision || "@1",
  };
  const isRemoved = (event: Recorded) =>
    event.position < removal.position &&
    (!erased || (event.erased && event.revision <= erased.lastRevision));
  try {
    for (;;) {
      const call = { path: "follow", params, waitMs: 0 };
      const seen = await transport.send<FollowPage>(call, { signal, timeout: Infinity });
      if (seen.events.map(decodeEvent).some(isRemoved)) return true;
      for (const other of seen.changes.map(decodeChange)) {
        if (other.kind === "erasure") {
          if (isTombstone && !other.subject) return false;
        } else if (other.change === "tombstone") return other.position > start.position; // nobody can read it
      }
      if (seen.caught_up && seen.changes.length === 0) return false;
      Object.assign(params, afterPage(seen));
    }
  } catch (error) {
    if (isKind(error, "missed", "tombstoned", "program")) return true;
    throw error;
  }
}

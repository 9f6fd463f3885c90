// Warns of misspelt types in conditions, which always hold. docs/internals/decisions/clients.md has
// the rules.

import type { Session } from "./session.js";
import { waitAtMost } from "./time.js";
import type { CallOptions, Query, Scope } from "./types.js";
import { warnOnce } from "./warnings.js";

const questionsMax = 1000;
const typesMax = 256;
const waitMs = 200; // so that a short program shows the answer too
const timeoutMs = 5000;
const beginsWithUuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/i;

/** An event or a condition, as it is sent. */
interface Entry extends Scope {
  type?: string;
  unless_has?: string[];
  failIfEventsMatch?: { items: Query };
}

/** An append, or a schedule in it. */
interface Part {
  events?: Entry[];
  conditions?: Entry[];
  schedules?: Part[];
}

/** It never fails. It returns nothing unless there is a new question. */
export function warnOfTypes(
  session: Session,
  body: Part,
  { signal }: CallOptions,
): Promise<void> | undefined {
  const parts = [body, ...(body.schedules ?? [])];
  const asked: Promise<void>[] = [];
  for (const { events = [], conditions = [] } of parts) {
    for (const entry of [...events, ...conditions]) {
      const types = typesOf(entry);
      if (types.length === 0) continue;
      const category = categoryOf(entry);
      const question = JSON.stringify([category, types]);
      if (session.typeChecks.has(question) || session.typeChecks.size >= questionsMax) continue;
      session.typeChecks.add(question);
      const written = typeSet(parts.flatMap((part) => part.events ?? []).map(({ type }) => type));
      // The user may be unable to read the category.
      asked.push(askAboutTypes(session, category, types, written).catch(() => {}));
    }
  }
  if (asked.length === 0) return undefined;
  return waitAtMost(
    Promise.all(asked).then(() => {}),
    waitMs,
    signal,
  );
}

export async function askAboutTypes(
  session: Session,
  category: string,
  types: string[],
  written: string[],
  asker = "a condition",
) {
  const transport = session.transport.forOperation();
  const call = { method: "POST", path: "checks/types", body: { category, types, written } };
  const { notes } = await transport.send<{ notes: string[] }>(call, { timeout: timeoutMs });
  const where = category ? `${asker} on the category ${category}` : asker;
  for (const note of notes) {
    const message = `${where} names a type that matches nothing: ${note}`;
    warnOnce(transport.warn, { kind: "unknown_type", message });
  }
}

/** What has another form is left to the node, which refuses it. */
function typesOf({ unless_has, failIfEventsMatch }: Entry): string[] {
  const items = failIfEventsMatch?.items;
  if (Array.isArray(items)) return typeSet(items.flatMap((item) => item?.types));
  return Array.isArray(unless_has) ? typeSet(unless_has) : [];
}

function typeSet(types: unknown[]): string[] {
  return [...new Set(types.filter((type) => typeof type === "string"))].sort().slice(0, typesMax);
}

function categoryOf({ stream, prefix, category = "" }: Entry): string {
  const start = String(stream ?? prefix ?? "");
  const dash = start.indexOf("-");
  return dash < 0 || beginsWithUuid.test(start) ? category : start.slice(0, dash);
}

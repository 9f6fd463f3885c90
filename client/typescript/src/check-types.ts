// Warns of misspelt types among those that a projection handles.

import type { Session } from "./session.js";
import { warnOnce } from "./warnings.js";

const timeoutMs = 5000;

export async function askAboutTypes(
  session: Session,
  category: string,
  types: string[],
  written: string[],
  asker: string,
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

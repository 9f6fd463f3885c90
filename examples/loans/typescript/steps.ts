// The steps of docs/learn/tutorial.md that loans.ts lacks: members, reminders and the past.

import type { Firn, Point } from "@firndb/client";

export function join(firn: Firn, member: string, name: string) {
  return firn.append(`member-${member}`, [{ type: "Joined", data: { name }, expect: "none" }]);
}

export async function profile(firn: Firn, member: string) {
  for await (const event of firn.read({ stream: `member-${member}` })) return event.data;
}

export async function remind(firn: Firn, signal: AbortSignal) {
  await firn.work(
    "reminders",
    async (event) => {
      await firn.append(event.stream, [{ type: "Reminded" }], { commandId: `remind ${event.id}` });
    },
    { signal },
  );
}

export async function story(firn: Firn, id: string, at?: Point) {
  const types = [];
  for await (const event of firn.read({ stream: `loan-${id}`, at })) types.push(event.type);
  return types;
}

// Calls a provider for each event of the group charges: worker.ts URL.

import { Firn } from "@firndb/client";

await new Firn().work("charges", async (event, { attempt }) => {
  const headers = { "Idempotency-Key": event.id, "Firn-Attempt": String(attempt) };
  const response = await fetch(String(process.argv[2]), { method: "POST", headers });
  if (!response.ok) throw new Error(response.statusText);
});

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ConflictError } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { join, profile, remind, story } from "./steps.js";

const { firn, stop } = await startFirn({ definitions: "../definitions" });
after(stop);

test("a member joins once, and is read in the new shape", async () => {
  await join(firn, "ann", "Ann Lee");
  await assert.rejects(join(firn, "ann", "Ann Other"), ConflictError);
  assert.deepEqual(await profile(firn, "ann"), { fullName: "Ann Lee", language: "en" });
});

test("an overdue loan gets a reminder", async () => {
  const lent = await firn.append("loan-1", [{ type: "Lent" }]);
  await firn.append("loan-1", [{ type: "Overdue" }]);
  const ending = new AbortController();
  const worker = remind(firn, ending.signal);
  for await (const item of firn.follow({ stream: "loan-1", types: ["Reminded"] })) {
    if (item.kind === "event") break;
  }
  ending.abort();
  await worker;
  assert.deepEqual(await story(firn, "1"), ["Lent", "Overdue", "Reminded"]);
  assert.deepEqual(await story(firn, "1", lent), ["Lent"]);
});

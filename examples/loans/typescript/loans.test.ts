import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import { giveBack, type LoanEvent, lend, overdue, Refused } from "./loans.js";

const { firn, stop } = await startFirn<LoanEvent>({ definitions: "../definitions" });
after(stop);

const nextWeek = new Date(Date.now() + 7 * 24 * 3600 * 1000);
const eight = [1, 2, 3, 4, 5, 6, 7, 8];

async function granted(requests: Promise<unknown>[]): Promise<number> {
  const outcomes = await Promise.allSettled(requests);
  for (const outcome of outcomes) {
    if (outcome.status === "rejected") assert.ok(outcome.reason instanceof Refused, outcome.reason);
  }
  return outcomes.filter((outcome) => outcome.status === "fulfilled").length;
}

test("of eight members who want one book, one gets it", async () => {
  assert.equal(await granted(eight.map((n) => lend(firn, `a${n}`, "Emma", `m${n}`, nextWeek))), 1);
});

test("a member who wants eight books gets three", async () => {
  assert.equal(await granted(eight.map((n) => lend(firn, `b${n}`, `b${n}`, "ann", nextWeek))), 3);
});

test("a repeated request gets its first answer, even after the book is back", async () => {
  const request = () => lend(firn, "c1", "Ulysses", "bob", nextWeek);
  const { position } = await request();
  assert.equal((await request()).position, position);
  await giveBack(firn, "c1");
  assert.equal((await giveBack(firn, "c1")).repeated, true);
  assert.equal((await request()).repeated, true);
  assert.equal((await firn.schedule("loan-c1/due")).state, "cancelled");
  assert.equal((await lend(firn, "c2", "Ulysses", "eve", nextWeek)).repeated, false);
  await assert.rejects(giveBack(firn, "c3"), Refused);
});

test("a loan becomes overdue by itself, and is listed until it is returned", async () => {
  const due = new Date(Date.now() + 200);
  const lent = await lend(firn, "d1", "Walden", "joe", due);
  for await (const item of firn.follow({ stream: "loan-d1", types: ["Overdue"] })) {
    if (item.kind !== "event") continue;
    const listed = [{ loan: "loan-d1", book: "Walden", member: "joe", due }];
    assert.deepEqual(await overdue(firn), listed);
    await giveBack(firn, "d1");
    assert.deepEqual(await overdue(firn), []);
    assert.deepEqual(await overdue(firn, item.event.time), listed);
    assert.deepEqual(await overdue(firn, lent), []);
    break;
  }
});

// Decisions for one stream take turns. client/scenarios/busy.json has what all clients share.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { ConflictError, defineEvents, Firn, newId, TimeoutError } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

const { firn, addresses, stop } = await startFirn();
after(stop);

const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
const counted = () => [{ type: "Counted" }];

test("decisions come in order, and a failure or an abort ends a turn", async () => {
  const aborts = Array.from({ length: 10 }, () => new AbortController());
  const calls = aborts.map(({ signal }, i) =>
    firn.decide(counter, { stream: "turns-1", commandId: `turn ${i}`, tries: 1, signal }, () => {
      if (i === 3) throw "refused";
      return counted();
    }),
  );
  aborts[0]?.abort("has the turn");
  aborts[5]?.abort("waits");
  const outcomes = (await Promise.allSettled(calls)).map((outcome) =>
    outcome.status === "fulfilled" ? outcome.value.writes[0]?.lastRevision : outcome.reason,
  );
  assert.deepEqual(outcomes, ["has the turn", 0, 1, "refused", 2, "waits", 3, 4, 5, 6]);
});

test("a nested decision does not wait", { timeout: 60_000 }, async (t) => {
  t.mock.method(performance, "now", () => 0); // so that the queue never counts as stalled
  const options = { stream: "turns-2", tries: 1 };
  const outer = firn.decide(counter, options, async () => {
    await firn.decide(counter, options, counted);
    return counted();
  });
  await assert.rejects(outer, ConflictError);
});

test("a stalled queue is passed", { timeout: 60_000 }, async () => {
  const options = { stream: "turns-3", tries: 1 };
  const first = firn.decide(counter, options, async () => {
    await second;
    return [];
  });
  const second: Promise<unknown> = firn.decide(counter, options, counted);
  await first;
  assert.equal((await firn.stream("turns-3")).events, 1);
});

test("waiting in a moving queue ends with the timeout", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const stream = "turns-4";
  const slow = () => {
    now += 40;
    return sleep(100, []);
  };
  const ahead = [1, 2, 3, 4].map(() => firn.decide(counter, { stream }, slow));
  await assert.rejects(firn.decide(counter, { stream, timeout: 100 }, counted), TimeoutError);
  await Promise.all(ahead);
});

test("conflictsWith is checked", async () => {
  const typed = new Firn(addresses, { events: defineEvents({ Debited: {} }) });
  const stream = "turns-5";
  await typed.decide(counter, { stream, conflictsWith: ["Debited"] }, () => [{ type: "Debited" }]);
  await assert.rejects(
    // @ts-expect-error: the type is misspelt
    typed.decide(counter, { stream, conflictsWith: ["Debitted"] }, () => []),
    /"Debitted", which is not declared/,
  );
  await assert.rejects(firn.decide(counter, { stream, conflictsWith: [] }, counted), /no type/);
  const options = { stream, conflictsWith: ["Debited"] };
  const misuse = /with a query or last/;
  await assert.rejects(firn.decide({ ...counter, last: true }, options, counted), misuse);
  await assert.rejects(
    firn.decide(counter, { ...options, query: [{ all: true }] }, counted),
    misuse,
  );
});

test("conflictsWith notices a restore", async () => {
  let decisions = 0;
  const beforeTheRestore = async (url: string, init: RequestInit) => {
    const response = await fetch(url, init);
    if (decisions > 0 || !url.includes("/v1/head")) return response;
    return Response.json({ ...(await response.json()), history: newId() });
  };
  const client = new Firn(addresses, { fetch: beforeTheRestore });
  await client.append("turns-6", counted());
  await client.decide(counter, { stream: "turns-6", conflictsWith: ["Debited"] }, () => {
    decisions++;
    return counted();
  });
  assert.equal(decisions, 2);
});

test("conflictsWith notices an event that has expired", async () => {
  const stream = "expiring-1";
  await firn.append([{ stream, type: "Counted" }]);
  await firn.setLimits({ category: "expiring", maxCount: 1 });
  let decisions = 0;
  await firn.decide(counter, { stream, conflictsWith: ["Debited"] }, async () => {
    if (++decisions === 1) {
      await firn.append(["Debited", "Counted"].map((type) => ({ stream, type })));
    }
    return counted();
  });
  assert.equal(decisions, 2);
});

test("conflictsWith notices a new policy of the category", async () => {
  const stream = "limited-1";
  await firn.append([{ stream, type: "Counted" }]);
  let decisions = 0;
  await firn.decide(counter, { stream, conflictsWith: ["Debited"] }, async () => {
    if (++decisions === 1) {
      await firn.append(["Debited", "Counted"].map((type) => ({ stream, type })));
      await firn.setLimits({ category: "limited", maxCount: 1 });
    }
    return counted();
  });
  assert.equal(decisions, 2);
});

// What the scenarios cannot show of groups: lost answers and JavaScript's own values.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  defineEvents,
  Firn,
  InvalidError,
  NotFoundError,
  RetryAfter,
  UnknownError,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

// This name never reaches the network: the tests answer in place of fetch.
const mock = "https://mock.test";

test("bypass types change only if they differ", async (t) => {
  const { addresses, stop } = await startFirn();
  t.after(stop);
  const firn = new Firn(addresses, { events: defineEvents({ A: {}, B: {} }) });
  const changes = async (bypassTypes?: ("A" | "B")[]) => {
    const { position } = await firn.head();
    await firn.declareGroup("g", { bypassTypes });
    return (await firn.head()).position !== position;
  };
  assert.equal(await changes(["B", "A"]), true);
  assert.equal(await changes(["A", "B"]), false);
  assert.equal(await changes(), false);
  assert.equal(await changes([]), true);
  assert.equal(await changes([]), false);
  // @ts-expect-error: the type is not declared
  await firn.declareGroup("g", { bypassTypes: ["C"] });
});

test("the pace and the hold change only if they differ", async (t) => {
  const { addresses, stop } = await startFirn();
  t.after(stop);
  const firn = new Firn(addresses);
  const changes = async (group: Parameters<typeof firn.declareGroup>[1]) => {
    const { position } = await firn.head();
    await firn.declareGroup("g", group);
    return (await firn.head()).position !== position;
  };
  assert.equal(await changes({ rate: "100/60s", concurrency: 3 }), true);
  assert.equal(await changes({ rate: "100/m", hidden: "deliver", hold: "7d" }), false);
  assert.equal(await changes({ hold: "1d" }), true);
  assert.equal(await changes({ rate: "100/60s", concurrency: 3, hold: "24h" }), false);
  assert.equal(await changes({ rate: "none" }), true);
  assert.equal(await changes({ concurrency: 0, hidden: "skip" }), true);
  assert.equal(await changes({ rate: "none", concurrency: 0, hidden: "skip" }), false);
  await assert.rejects(changes({ rate: "5/sec" }), /not a valid rate/);
});

test("delays are ones that a node accepts", () => {
  const given = [0.5, "1m30s", -1, Number.NaN, Number.POSITIVE_INFINITY, "2d"];
  const delays = given.map((delay) => new RetryAfter(delay).delay);
  assert.deepEqual(delays, [1, 90_000, 0, 0, 864e5, 864e5]);
  for (const text of ["120", "", "in 5s"]) assert.throws(() => new RetryAfter(text), InvalidError);
});

test("a redelivery is repeated only if nothing was done", async () => {
  const redeliver = (code: string, dryRun: boolean) => {
    let tries = 0;
    const fetch = async (_: string, { method }: RequestInit) => {
      if (method === "POST" && ++tries === 1) throw Object.assign(new Error(), { code });
      return Response.json({ kind: "not-found", detail: "the second attempt" }, { status: 404 });
    };
    return new Firn(mock, { fetch }).redeliver("g", { types: ["A"], dryRun });
  };
  await assert.rejects(redeliver("ECONNRESET", false), UnknownError);
  await assert.rejects(redeliver("ECONNREFUSED", false), NotFoundError);
  await assert.rejects(redeliver("ECONNRESET", true), NotFoundError);
});

test("a redelivery refuses an empty condition, and a revision", async () => {
  const firn = new Firn(mock, { fetch: async () => Response.json({}) });
  await assert.rejects(firn.redeliver("g", { types: ["A"], where: "" }), InvalidError);
  await assert.rejects(firn.redeliver("g", { from: { revision: 1 } }), InvalidError);
});

test("an async onError that fails ends the worker", async (t) => {
  const { firn, stop } = await startFirn();
  t.after(stop);
  await firn.declareGroup("reporting", { category: "reported" });
  await firn.append("reported-1", [{ type: "A" }]);
  const onError = async () => assert.fail("the log is full");
  const working = firn.work("reporting", () => assert.fail("broken"), { onError });
  await assert.rejects(working, /the log is full/);
});

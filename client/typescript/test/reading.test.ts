// The query for all events, the position of a read, and stopping an idle subscription.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ConflictError, Firn, InvalidError, type ReadOptions } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all, serve } from "./helpers.js";

const { firn, addresses, stop } = await startFirn();
after(stop);

const query = [{ all: true }] as const;
const event = { type: "Booked" };
await firn.append("a-1", Array(5).fill(event));
await firn.append("b-1", [event]);

test("the position covers what was read", async () => {
  const cases: [ReadOptions, number][] = [
    [{}, 6],
    [{ pageSize: 2 }, 6],
    [{ limit: 3, pageSize: 2 }, 3],
    [{ backwards: true, limit: 3, pageSize: 2 }, 6],
    [{ backwards: true, at: { position: 2 } }, 2],
    [{ category: "empty" }, 6],
  ];
  for (const [options, position] of cases) {
    const reading = firn.read({ query, category: "a", ...options });
    await all(reading);
    assert.equal(reading.after(), position, JSON.stringify(options));
  }
});

test("a long read fetches each page once, and ignores what happens after the first", async (t) => {
  const { firn, addresses, stop } = await startFirn();
  t.after(stop);
  const cases: ReadOptions[] = [{}, { backwards: true }, { local: true }];
  for (const [i, options] of cases.entries()) {
    const stream = `paged-${i}`;
    await firn.append(stream, Array(5).fill(event));
    let pages = 0;
    const client = new Firn(addresses, {
      async fetch(url, init) {
        const response = await fetch(url, init);
        if (url.includes("/events?") && ++pages === 1) {
          await firn.append(stream, [event]);
          await firn.delete(stream);
        }
        return response;
      },
    });
    const read = await all(client.read({ stream, pageSize: 2, ...options }));
    assert.deepEqual([read.map(({ revision }) => revision).sort(), pages], [[0, 1, 2, 3, 4], 3]);
  }
});

test("a backward read that moves to a lagging node has that node's position", async () => {
  const lagging = new Firn(addresses, {
    fetch(address, init) {
      const url = new URL(String(address));
      if (url.searchParams.has("history")) url.searchParams.set("at", "@1");
      return fetch(url, init);
    },
  });
  const at = { position: 5 };
  const reading = lagging.read({ query, at, backwards: true, local: true, pageSize: 2 });
  await all(reading);
  assert.equal(reading.after(), 1);
});

test("a read that may have skipped a match has no position", async () => {
  const cases: [ReadOptions, RegExp][] = [
    [{}, /no query/],
    [{ query, limit: 0 }, /limit is 0/],
    [{ query: [{ tags: ["t"] }], types: ["A"] }, /types can hide/],
    [{ query, raw: true }, /raw can hide/],
    [{ query, backwards: true, from: { position: 2 } }, /pass at instead/],
  ];
  for (const [options, message] of cases) {
    const reading = firn.read(options);
    await all(reading);
    assert.throws(reading.after, message);
  }
  const left = firn.read({ query });
  for await (const _ of left) break;
  assert.throws(left.after, /not finished/);
});

test("a condition on all events fails after any append", async () => {
  const reading = firn.read({ query });
  await all(reading);
  const unchanged = {
    failIfEventsMatch: query,
    after: reading.after(),
    history: reading.history(),
  };
  await firn.append("c-1", [event, unchanged]);
  await assert.rejects(firn.append("d-1", [event, unchanged]), ConflictError);
});

test("an empty query does not mean all events", async () => {
  for (const empty of [[], [{}], [{ types: [] }]]) {
    await assert.rejects(all(firn.read({ query: empty })), InvalidError);
    await assert.rejects(firn.follow({ query: empty }).next(), InvalidError);
    await assert.rejects(firn.append("e-1", [event, { failIfEventsMatch: empty }]), InvalidError);
  }
  for await (const item of firn.follow({ query })) {
    assert.equal(item.kind, "event");
    break;
  }
});

test("types and tags without a query have a position", async () => {
  const reading = firn.read({ types: ["Booked"], tags: ["t"], at: { position: 6 } });
  await all(reading);
  assert.equal(reading.after(), 6);
});

test("an empty filter does not mean all streams", async () => {
  await assert.rejects(all(firn.streams({ tags: [] })), /tags is empty/);
  await assert.rejects(all(firn.streams({ category: "" })), /category is empty/);
});

test("a signal ends follow and watch while the node is silent", async (t) => {
  let stopping = new AbortController();
  const address = await serve(t, (request, response) => {
    if (request.url?.startsWith("/v1/cluster")) response.writeHead(404).end();
    else stopping.abort();
  });
  const silent = new Firn([address]);
  assert.deepEqual(await all(silent.follow({ signal: stopping.signal })), []);
  stopping = new AbortController();
  assert.deepEqual(await all(silent.watch("SELECT 1", [], { signal: stopping.signal })), []);
});

// A query that does not fit in a URL goes in the body.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import { all } from "./helpers.js";

const { firn, stop } = await startFirn();
after(stop);

function longQuery(length: number) {
  const types = ["Wanted", ...[1, 2, 3, 4].map((n) => "com.example.".repeat(10) + n)];
  return Array.from({ length }, (_, n) => ({ types, tags: [`k:${n}`] }));
}

const wanted = { stream: "a-1", type: "Wanted", tags: ["k:7"] };
await firn.append([wanted, wanted, { stream: "a-2", type: 'x,"y', tags: ["k:7"] }]);

test("reads take the longest query", async () => {
  const query = longQuery(256);
  const many = Array.from({ length: 40 }, (_, n) => "com.example.".repeat(10) + n);
  const names = (items: { stream: string }[]) => items.map((item) => item.stream);
  assert.deepEqual(names(await all(firn.read({ query, pageSize: 1 }))), ["a-1", "a-1"]);
  assert.deepEqual(names(await all(firn.streams({ query }))), ["a-1"]);
  assert.deepEqual(names(await all(firn.read({ types: ['x,"y', ...many] }))), ["a-2"]);
  for await (const item of firn.follow({ query })) {
    assert.equal(item.kind === "event" && item.event.stream, "a-1");
    break;
  }
});

// Events that vanish or change during a read, and events that are hard to upcast or parse.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ConflictError, Decimal, Firn, ProgramError, type Recorded } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all } from "./helpers.js";

const { firn, addresses, stop } = await startFirn();
after(stop);

const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
const upcast = (category: string, jq: string) =>
  firn.declareUpcaster(
    category,
    { category, steps: [{ type: "A", from: 1, to: 2, jq }] },
    { accept: [`events:category/${category}`] },
  );

/** Gets pages of two events, and makes the change before the second one. */
function interrupted(change: () => Promise<unknown>): Firn {
  let changed: Promise<unknown> | undefined;
  return new Firn(addresses, {
    async fetch(address, init) {
      const url = new URL(address);
      if (url.pathname !== "/v1/events") return fetch(url, init);
      if (url.searchParams.has("from")) changed ??= change();
      await changed;
      url.searchParams.set("limit", "2");
      return fetch(url, init);
    },
  });
}

for (const by of ["stream", "query"]) {
  for (const change of ["truncate", "upcast"]) {
    test(`${change} between the pages of a ${by}`, async () => {
      const name = by + change;
      const stream = `${name}-1`;
      await firn.append(stream, Array(5).fill({ type: "A", data: { n: 1 }, tags: [name] }));
      const client = interrupted(() =>
        change === "truncate" ? firn.truncate(stream, { before: 3 }) : upcast(name, "{n: 2}"),
      );
      const evolve = (sum: number, { data }: Recorded) => sum + (data as { n: number }).n;
      const target = by === "stream" ? { stream } : { query: [{ tags: [name] }] };
      const done = await client.decide({ initial: () => 0, evolve }, target, (sum) => {
        assert.equal(sum, change === "truncate" ? 2 : 10);
        return [{ stream, type: "B" }];
      });
      assert.equal(done.partial, by === "stream" && change === "truncate");
    });
  }
}

test("loads are bounded by tries, and the decision gets what onPartial returns", async () => {
  const stream = "cut-1";
  await firn.append(stream, Array(5).fill({ type: "A" }));
  const client = interrupted(() => firn.truncate(stream, { before: 3 }));
  await assert.rejects(
    client.decide(counter, { stream, tries: 1 }, () => []),
    ConflictError,
  );
  const marking = { ...counter, onPartial: (count: number) => -count };
  await firn.decide(marking, { stream }, (data) => [{ type: "B", data }]);
  assert.equal((await all(firn.read({ stream }))).at(-1)?.data, -2);
});

test("a read of a stream has no hole", async () => {
  for (const before of [2, 3, 4]) {
    const stream = `hole-${before}`;
    await firn.append(stream, Array(4).fill({ type: "A" }));
    const events = firn.read({ stream, pageSize: 1, backwards: before === 3 });
    await events.next();
    await firn.truncate(stream, { before });
    await assert.rejects(events.next(), { kind: "conflict", stream });
  }
});

test("deep nesting and long integers are read", async () => {
  const texts = [`${"[".repeat(9000)}1.0${"]".repeat(9000)}`, "9".repeat(5000)];
  const contentType = "application/json";
  await firn.append(
    "odd-1",
    texts.map((text) => ({ type: "A", data: Buffer.from(text), contentType })),
  );
  const [deep, long] = await all(firn.read({ stream: "odd-1" }));
  let value = deep?.data;
  while (Array.isArray(value)) value = value[0];
  assert.deepEqual([value, long?.data], [new Decimal("1.0"), 10n ** 5000n - 1n]);
  const answers = firn.watch("SELECT data FROM events WHERE stream = 'odd-1'");
  assert.equal((await answers.next()).value?.length, 2);
  await answers.return();
});

test("a failed upcast is not passed in silence", async () => {
  const stream = "bad-1";
  await firn.append(stream, [{ type: "A", data: { n: "x" } }]);
  const decide = () =>
    firn.decide(counter, { stream, commandId: "bad" }, () => [{ stream: "bad-2", type: "B" }]);
  await decide();
  await upcast("bad", "{n: (.n|tonumber)}");
  assert.equal((await decide()).repeated, true);

  await assert.rejects(all(firn.follow({ stream })), ProgramError);

  const seen: string[] = [];
  const done = new AbortController();
  const handler = (event: Recorded) => {
    seen.push(event.stream);
    done.abort();
  };
  await firn.declareGroup("bad", { category: "bad" });
  await firn.work("bad", handler, { signal: done.signal });
  assert.deepEqual(seen, ["bad-2"]);
  const { parked } = await (await fetch(`${addresses[0]}/v1/groups/bad/parked`)).json();
  assert.match(parked[0].reason, /could not be upcast/);
});

test("a pinned load reads each page once", async () => {
  await firn.append("once-1", Array(2001).fill({ type: "A", tags: ["once"] }));
  let pages = 0;
  const client = new Firn(addresses, {
    fetch(url, init) {
      if (url.includes("/v1/events")) pages++;
      return fetch(url, init);
    },
  });
  await client.decide(counter, { stream: "once-1" }, () => []);
  await client.decide(counter, { query: [{ tags: ["once"] }] }, () => []);
  assert.equal(pages, 6);
});

// Decisions that do not replay a stream: from a declared fold, and from the last event.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type DecideOptions, Firn, field, type Recorded } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { runFirn } from "./helpers.js";

const warnings: string[] = [];
const { addresses, stop } = await startFirn();
const firn = new Firn(addresses, { onWarning: ({ kind }) => warnings.push(kind) });
after(stop);

const on = { Issued: ".n += 1", Broken: "fail" };
await firn.declareFold("count", { category: "no", initial: { n: 0 }, on });

const byFold = { fold: "count", shape: field.object({ n: field.integer }) };
const byLast = {
  last: true,
  initial: () => ({ n: 0 }),
  evolve: (_: { n: number }, event: Recorded) => event.data as { n: number },
};
type Source = (typeof byFold | typeof byLast) & { onPartial?(s: { n: number }): { n: number } };

const issued = (n: number, tags: string[] = []) => ({ type: "Issued", data: { n }, tags });
const fill = (stream: string, count: number, tags?: string[]) =>
  firn.append(
    stream,
    Array.from({ length: count }, (_, i) => issued(i + 1, tags)),
  );

/** Appends the next number. `meanwhile` runs between the first load and its append. */
async function next(source: Source, options: DecideOptions, meanwhile?: () => Promise<unknown>) {
  const seen: number[] = [];
  const done = await firn.decide(source, options, async ({ n }) => {
    if (seen.push(n) === 1) await meanwhile?.();
    return [issued(n + 1)];
  });
  return { seen, partial: done.partial, revision: done.writes[0]?.lastRevision };
}

for (const [name, source] of Object.entries({ fold: byFold, last: byLast })) {
  test(`${name}: a long stream costs one read, of at most one event`, async () => {
    const stream = `no-long-${name}`;
    await fill(stream, 2500);
    const requests: string[] = [];
    let eventsRead = 0;
    const counting = new Firn(addresses, {
      async fetch(url, init) {
        const response = await fetch(url, init);
        if (!url.includes("/cluster")) requests.push(new URL(url).pathname);
        eventsRead += (await response.clone().json()).events?.length ?? 0;
        return response;
      },
    });
    await counting.decide(source, { stream }, ({ n }) => {
      assert.equal(n, 2500);
      return [issued(n + 1)];
    });
    assert.deepEqual(requests, [name === "fold" ? "/v1/state" : "/v1/events", "/v1/append"]);
    assert.equal(eventsRead, name === "fold" ? 0 : 1);
  });

  test(`${name}: the guard holds for a new, a live and a deleted stream`, async () => {
    const stream = `no-guard-${name}`;
    const rival = (n: number) => () => firn.append(stream, [issued(n)]);
    assert.deepEqual((await next(source, { stream }, rival(1))).seen, [0, 1]);
    assert.deepEqual((await next(source, { stream }, rival(3))).seen, [2, 3]);
    await firn.delete(stream);
    const anew = await next(source, { stream }, rival(1));
    assert.deepEqual(anew, { seen: [0, 1], partial: false, revision: 5 });
    await firn.tombstone(stream);
    await assert.rejects(next(source, { stream }), { kind: "tombstoned" });
  });

  test(`${name}: the guard holds when all events are hidden`, async () => {
    const stream = `no-hidden-${name}`;
    await fill(stream, 3);
    await firn.truncate(stream, { before: 3 });
    const accepting = { ...source, onPartial: ({ n }: { n: number }) => ({ n: n + 100 }) };
    const hiddenRival = async () => {
      await firn.append(stream, [issued(4)]);
      await firn.truncate(stream, { before: 4 });
    };
    const done = await next(accepting, { stream }, hiddenRival);
    assert.deepEqual(done, { seen: [100, 100], partial: true, revision: 4 });
  });

  test(`${name}: racing commands get each number once, and a repeated one none`, async () => {
    const stream = `no-race-${name}`;
    const commands = [0, 1, 2, 3, 4, 5].map((i) => ({ stream, commandId: `${stream}/${i}` }));
    const raced = await Promise.all(commands.map((command) => next(source, command)));
    assert.deepEqual(raced.map(({ seen }) => seen.at(-1)).sort(), [0, 1, 2, 3, 4, 5]);
    for (const [i, command] of commands.entries()) {
      assert.deepEqual(await next(source, command), { ...raced[i], seen: [] });
    }
  });
}

test("fold: a snapshot stands in for hidden events, and those after it make the state partial", async () => {
  for (const [stream, extra] of [
    ["no-covered", 0],
    ["no-beyond", 5],
  ] as const) {
    await fill(stream, 100);
    while (!runFirn(addresses, ["snapshot", "list", stream]).includes("count")) await sleep(50);
    const [saved] = await firn.snapshots(stream);
    assert.deepEqual([saved?.revision, saved?.whole, saved?.partial], [99, true, false]);
    if (extra > 0) await fill(stream, extra);
    await firn.truncate(stream, { before: 100 + extra });
    const { seen, partial, revision } = await next(byFold, { stream });
    assert.deepEqual({ partial, revision }, { partial: extra > 0, revision: 100 + extra });
    if (!partial) assert.deepEqual(seen, [100]);
  }
  assert.deepEqual(warnings.splice(0), ["partial_state"]);
});

test("fold: one that is unknown, fails or does not fit decides nothing", async () => {
  await firn.append("no-broken", [{ type: "Broken" }], { commandId: "broken" });
  await assert.rejects(next(byFold, { stream: "no-broken" }), { kind: "program" });
  assert.deepEqual((await next(byFold, { stream: "no-broken", commandId: "broken" })).seen, []);
  await assert.rejects(next({ ...byFold, fold: "cont" }, { stream: "no-new" }), /no fold "cont"/);
  await assert.rejects(next(byFold, { stream: "other-1" }), { kind: "invalid" });
  await assert.rejects(next(byFold, { query: [{ tags: ["a"] }] }), /pass a stream and no query/);
  await assert.rejects(next({ ...byFold, fold: "merge" }, { stream: "no-new" }), { field: "/n" });
});

test("a decider whose parts would be ignored is refused", async () => {
  const { initial, evolve } = byLast;
  const cases: [unknown, RegExp][] = [
    [
      { fold: "nope", initial, evolve },
      /the fold "nope" has no option "initial"; it takes fold, shape/,
    ],
    [{ fold: "count", last: true }, /has no option "last"/],
    [{ fold: "count", shap: byFold.shape }, /did you mean "shape"/],
    [{ fold: "count", extra: "allow" }, /pass "ignore"/],
    [{ fold: undefined }, /pass the functions initial and evolve, or a fold's name/],
    [{ fold: "" }, /or a fold's name/],
    [{ initial, Evolve: evolve }, /initial and evolve/],
    [{ initial: 0, evolve }, /initial and evolve/],
    [undefined, /initial and evolve/],
  ];
  for (const [decider, message] of cases) {
    const deciding = next(decider as Source, { stream: "no-ignored" });
    await assert.rejects(deciding, { name: "InvalidError", message });
  }
});

test("a decider may have other fields of the same names", async () => {
  await fill("no-own", 2);
  const count = ({ n }: { n: number }) => ({ n: n + 1 });
  const decider: unknown = { initial: byLast.initial, evolve: count, fold() {}, last() {} };
  assert.deepEqual((await next(decider as Source, { stream: "no-own" })).seen, [2]);
});

test("last: earlier events may be hidden, but the last one must not be", async () => {
  const stream = "no-cut";
  const tagged = { stream, query: [{ tags: ["cut"] }] };
  await fill(stream, 3, ["cut"]);
  await firn.truncate(stream, { before: 2 });
  assert.deepEqual(await next(byLast, { stream }), { seen: [3], partial: false, revision: 3 });
  await firn.truncate(stream, { before: 3 });
  await assert.rejects(next(byLast, tagged), /truncated or expired/);
  await firn.setLimits({ stream, maxAge: "1s" });
  while ((await firn.stream(stream)).events > 0) await sleep(50);
  await assert.rejects(next(byLast, { stream }), { kind: "program", stream });
  assert.deepEqual(warnings, []);
});

test("last: a query has its last match in any stream, and notices a newer one", async () => {
  await fill("no-q1", 2, ["q"]);
  await firn.append("no-q2", [issued(3, ["q"]), issued(99)]);
  const seen: number[] = [];
  await firn.decide(byLast, { query: [{ tags: ["q"] }] }, async ({ n }) => {
    if (seen.push(n) === 1) await firn.append("no-q3", [issued(4, ["q"])]);
    return [{ ...issued(n + 1, ["q"]), stream: "no-q4" }];
  });
  assert.deepEqual(seen, [3, 4]);
});

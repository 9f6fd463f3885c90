// Correlation and causation ids, and appends that are repeated under another cause.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  causedBy,
  correlated,
  defineEvents,
  Firn,
  field,
  IdReusedError,
  newId,
  type Write,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { addUser, all } from "./helpers.js";

const { addresses, stop } = await startFirn();
after(stop);
const token = addUser(addresses, ["boss", "--role=admin"]);
const firn = new Firn(addresses, { token });
const user = (name: string, rule: string) =>
  new Firn(addresses, { token: addUser(addresses, [name, `--allow=${rule}`], token) });

const idsOf = async (stream: string) =>
  (await all(firn.read({ stream }))).map((event) => [event.causationId, event.correlationId]);
const delivered = <T>(run: () => T) => causedBy({ id: newId() }, run);

test("concurrent handlers each pass on their own event", async () => {
  await firn.append([
    { stream: "ask-0", type: "A", correlationId: "talk" },
    { stream: "ask-1", type: "A" },
  ]);
  await firn.declareGroup("ask", { category: "ask" });
  const done = new AbortController();
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  let running = 0;
  await firn.work(
    "ask",
    async (event) => {
      running++;
      while (running < 2) await sleep(5);
      done.abort();
      const stream = `re${event.stream}`;
      await firn.append(stream, [{ type: "B" }]);
      await firn.decide(counter, { stream }, () => [
        { type: "C" },
        { schedule: stream, due: 1, events: [{ type: "D" }] },
      ]);
    },
    { concurrency: 2, signal: done.signal },
  );
  await firn.append("after-1", [{ type: "A" }]);
  assert.deepEqual(await idsOf("after-1"), [[undefined, undefined]]);

  for (const { id, stream, correlationId = id } of await all(firn.read({ category: "ask" }))) {
    let schedule = await firn.schedule(`re${stream}`);
    while (schedule.state === "pending") schedule = await firn.schedule(`re${stream}`);
    const causes = [id, id, schedule.id];
    assert.deepEqual(
      await idsOf(`re${stream}`),
      causes.map((cause) => [cause, correlationId]),
    );
    const [setting] = await all(firn.read({ id: schedule.id, system: true }));
    assert.equal(setting?.causationId, id);
  }
});

test("an event's own ids win over the option, and that over the surrounding call", async () => {
  const append = (event = {}, options = {}) =>
    firn.append("own-1", [{ type: "A", ...event }], options);
  await correlated("request", append);
  await causedBy({ id: "outer" }, async () => {
    await correlated("request", append);
    await append({}, { causedBy: { id: "option", correlationId: "talk" } });
    await append({ causationId: "own" });
  });
  assert.deepEqual(await idsOf("own-1"), [
    [undefined, "request"],
    ["outer", "request"],
    ["option", "talk"],
    ["own", "outer"],
  ]);
});

const kinds: Record<string, (name: string, data: number) => Write[]> = {
  events: (name, data) => [
    { type: "A" },
    { stream: `${name}-2`, type: "B", correlationId: "own" },
    { type: "C", data },
  ],
  schedule: (name, data) => [{ schedule: name, due: "1h", events: [{ type: "D", data }] }],
  both: (name, data) => [
    { type: "A" },
    { cancel: `${name}/other` },
    {
      schedule: name,
      due: "1h",
      events: [
        { type: "C", correlationId: "own" },
        { type: "D", data },
      ],
    },
  ],
};
// Outside a delivery this client sends what older ones send everywhere.
const places = { outside: <T>(run: () => T) => run(), delivered };

for (const [kind, writes] of Object.entries(kinds)) {
  for (const [first, second] of [
    ["outside", "delivered"],
    ["delivered", "delivered"],
    ["delivered", "outside"],
  ] as const) {
    test(`${kind}: stored ${first} and repeated ${second}`, async () => {
      const name = `repeat${kind}${first}${second}`;
      const tenant = user(name, `read,append:${name}-`);
      const append = (data: number) => () =>
        tenant.append(`${name}-1`, writes(name, data), { commandId: name });
      const stored = await places[first](append(1));
      const head = await firn.head();
      const again = await places[second](append(1));
      assert.deepEqual([again.repeated, again.writes], [true, stored.writes]);
      await assert.rejects(places[second](append(2)), IdReusedError);
      assert.deepEqual(await firn.head(), head);
    });
  }

  test(`${kind}: a user who may not read repeats what an older client stored`, async () => {
    const name = `blind${kind}`;
    const blind = user(name, `append:${name}-`);
    const append = (data: number) => () =>
      blind.append(`${name}-1`, writes(name, data), { commandId: name });
    await append(1)();
    await blind.append(`${name}-1`, [{ schedule: name, due: "2h", events: [{ type: "E" }] }]);
    assert.equal((await delivered(append(1))).repeated, true);
    await assert.rejects(delivered(append(2)), IdReusedError);
  });
}

test("a repeat is recognised after its stream was deleted", async () => {
  const append = () => firn.append("deleted-1", [{ type: "A" }], { commandId: "deleted" });
  await delivered(append);
  await firn.delete("deleted-1");
  assert.equal((await delivered(append)).repeated, true);
});

test("the events are also sent without ids beside a schedule with its stored ones", async () => {
  const sent: unknown[][] = [];
  const recording = new Firn(addresses, {
    token,
    fetch(url, init) {
      if (url.includes("/append")) {
        const { events, schedules } = JSON.parse(String(init.body));
        sent.push([events[0].correlation_id, schedules[0].correlation_id]);
      }
      return fetch(url, init);
    },
  });
  const setting = { schedule: "forms", due: "1h", events: [{ type: "B" }] };
  const append = (client: Firn, data: number) => () =>
    client.append("forms-1", [{ type: "A", data }, setting], { commandId: "forms" });
  await correlated("first", append(firn, 1));
  await assert.rejects(correlated("second", append(recording, 2)), IdReusedError);
  assert.deepEqual(sent, [
    ["second", "second"],
    ["first", "first"],
    [undefined, "first"],
    [undefined, undefined],
  ]);
});

test("a repeat is recognised after its stream was deleted and its schedule replaced", async () => {
  const setting = { schedule: "gone", due: "1h", events: [{ stream: "gone-2", type: "B" }] };
  const append = () => firn.append("gone-1", [{ type: "A" }, setting], { commandId: "gone" });
  await delivered(append);
  await firn.delete("gone-1");
  await firn.append([setting]);
  assert.equal((await delivered(append)).repeated, true);
});

test("if the stored ids cannot be read, the error says that they may be the difference", async () => {
  const blind = user("unsure", "append:unsure-");
  const setting = { schedule: "unsure", due: "1h", events: [{ type: "A" }] };
  const append = () => blind.append("unsure-1", [setting], { commandId: "unsure" });
  await delivered(append);
  await blind.append("unsure-1", [setting]);
  await assert.rejects(delivered(append), { kind: "id-reused", message: /may differ only in/ });
});

test("a client with declarations repeats an append that named schema version 1", async () => {
  const events = defineEvents({ A: { data: field.integer } });
  const typed = new Firn(addresses, { token, events });
  for (const [first, place] of Object.entries(places)) {
    const stream = `one-${first}`;
    const append = (client: Firn, data: number, schema?: number) => () => {
      const event = { type: "A", data, schema };
      const setting = { schedule: stream, due: "1h", events: [event] };
      return client.append(stream, [event, setting], { commandId: stream });
    };
    await place(append(firn, 1, 1));
    for (const again of Object.values(places)) {
      assert.equal((await again(append(typed, 1))).repeated, true);
      await assert.rejects(again(append(typed, 2)), IdReusedError);
    }
  }
});

test("another id that the caller gives is other content", async () => {
  const append = (correlationId: string) => () =>
    firn.append("given-1", [{ type: "A", correlationId }], { commandId: "given" });
  await delivered(append("a"));
  await assert.rejects(delivered(append("b")), IdReusedError);
});

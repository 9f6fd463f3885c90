// What client/scenarios/commands.json cannot say: fingerprints, and events without a mark.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import {
  ConstraintError,
  type DecideOptions,
  Decimal,
  deriveId,
  Firn,
  IdReusedError,
  InvalidError,
  type NewEvent,
  newId,
  parseJson,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { inCheckout } from "./helpers.js";

const { firn, addresses, stop } = await startFirn();
after(stop);

const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
const vectors = JSON.parse(
  readFileSync(inCheckout("client/scenarios/vectors/fingerprints.json"), "utf8"),
);

/** Returns the parameters with which decide looks for the command. */
async function lookedUp(options: DecideOptions): Promise<URLSearchParams> {
  let params = new URLSearchParams();
  const spy = (url: string, init: RequestInit) => {
    if (url.includes("target=")) params = new URL(url).searchParams;
    return fetch(url, init);
  };
  const command = { ...options, commandId: vectors.command };
  await new Firn(addresses, { fetch: spy }).decide(counter, command, () => []);
  return params;
}

const fingerprint = async (commandInput: unknown) =>
  (await lookedUp({ stream: "order-1", commandInput })).get("input");

test("fingerprints are those of the other clients", async () => {
  for (const { fingerprint, text, ...target } of vectors.targets) {
    assert.equal((await lookedUp(target)).get("target"), fingerprint, text);
  }
  for (const vector of vectors.inputs) {
    for (const text of vector.json) {
      assert.equal(await fingerprint(parseJson(text)), vector.fingerprint, text);
    }
  }
});

test("an input is its JSON value, of any size", async () => {
  const note = "x".repeat(300_000);
  const typed = {
    at: new Date(0),
    amount: new Decimal("10.0"),
    note,
    absent: undefined,
    none: [{}, []],
  };
  const plain = { note, amount: 10n, at: "1970-01-01T00:00:00Z", none: [{}, []] };
  assert.equal(await fingerprint(typed), await fingerprint(plain));
  for (const opaque of [() => 1, Promise.resolve(1), new Map(), { lines: [Promise.resolve(1)] }]) {
    await assert.rejects(fingerprint(opaque), InvalidError);
  }
});

test("an input with a private field is refused", async () => {
  class Open {
    currency = "EUR";
  }
  class WithGetter extends Open {
    get cents() {
      return 10;
    }
  }
  class WithMethod extends Open {
    #cents = 10;
    cents() {
      return this.#cents;
    }
  }
  for (const opaque of [new WithGetter(), [new (class extends WithMethod {})()]]) {
    await assert.rejects(fingerprint(opaque), InvalidError);
  }
  assert.ok(await fingerprint([new Open(), new Uint8Array([1])]));
});

test("last with a query in a deleted stream is refused, unless the decider chooses", async () => {
  const options = { stream: "numbers-1", query: [{ types: ["Drawn"] }] };
  const draw = (onPartial?: () => number) =>
    firn.decide({ ...counter, last: true, onPartial }, options, () => [{ type: "Drawn" }]);
  await draw();
  await firn.delete("numbers-1");
  await assert.rejects(draw(), { kind: "program", stream: "numbers-1" });
  assert.equal((await draw(() => 7)).partial, true);
});

test("a command may move from append to decide", async () => {
  const events = [{ type: "Withdrawn", data: { amount: 10 } }];
  await firn.append("moved-1", events, { commandId: "moved" });
  const decide = (stream: string) =>
    firn.decide(counter, { stream, commandId: "moved" }, () => events);
  assert.equal((await decide("moved-1")).repeated, true);
  await assert.rejects(decide("moved-2"), IdReusedError);
});

test("the input of a schedule change without a mark is unchecked", async () => {
  const kinds: string[] = [];
  const warned = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
  const options = { stream: "timer-1", commandId: "cancel" };
  await warned.append("timer-1", [{ cancel: "timer" }], { commandId: "cancel" });
  const again = await warned.decide(counter, { ...options, commandInput: 1 }, () => [
    { cancel: "timer" },
  ]);
  assert.deepEqual([again.repeated, kinds], [true, ["input_unchecked"]]);
});

test("commands without a mark", async () => {
  const now = Date.now();
  const filled = (events: unknown): NewEvent[] =>
    JSON.parse(
      JSON.stringify(events)
        .replaceAll("{random}", newId())
        .replace('"{now}"', `${now}`)
        .replace('"{earlier}"', `${now - 60_000}`),
    );
  const text = readFileSync(inCheckout("client/scenarios/vectors/unmarked.json"), "utf8");
  for (const { about, stream, tags, stored, decided, want } of JSON.parse(text)) {
    const kinds: string[] = [];
    const warned = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
    const commandId = newId();
    const events = filled(stored);
    for (const [i, event] of events.entries()) event.id = await deriveId(commandId, i);
    await warned.append(events);
    const query = tags?.map((tag: string) => ({ tags: [tag] }));
    const done = warned.decide(counter, { stream, query, commandId }, () => {
      if (!decided) throw new Error("refused");
      return filled(decided);
    });
    const reused = { kind: "id-reused", message: new RegExp(`${events[0]?.stream}`) };
    if (want === "id-reused") await assert.rejects(done, reused, about);
    else assert.equal((await done).repeated, true, about);
    assert.deepEqual(kinds, want === "assumed" ? ["retry_assumed"] : [], about);
  }
});

test("the retry of hidden events without a mark is assumed", async () => {
  for (const marked of [false, true]) {
    const kinds: string[] = [];
    const warned = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
    const commandId = newId();
    const event = { stream: `gone-${marked}`, type: "Posted" };
    const post = () => warned.decide(counter, { stream: "u-1", commandId }, () => [event]);
    await (marked ? post() : warned.append([{ ...event, id: await deriveId(commandId, 0) }]));
    await warned.delete(event.stream);
    assert.deepEqual([(await post()).repeated, kinds], [true, marked ? [] : ["retry_assumed"]]);
  }
});

test("last warns of removed events that it could not check", async () => {
  const kinds: string[] = [];
  const warned = new Firn(addresses, { onWarning: ({ kind }) => kinds.push(kind) });
  const query = [{ tags: ["tickets"] }];
  const ticket = (stream: string) => [{ stream, type: "Drawn", tags: ["tickets"] }];
  await warned.decide({ ...counter, last: true }, { query }, () => ticket("ticket-1"));
  await warned.append(ticket("ticket-2"));
  await warned.erase({ stream: "ticket-2" });
  const options = { query, commandId: "third ticket" };
  for (const _ of ["first attempt", "retry"]) {
    await warned.decide({ ...counter, last: true }, options, () => ticket("ticket-3"));
    assert.deepEqual(kinds.splice(0), ["last_unchecked"]);
  }
});

test("last decides again if a match reappears meanwhile", async () => {
  const db = new Firn(addresses);
  const stream = "raffle-1";
  const drawn = { stream, type: "Drawn", tags: ["raffle:1"] };
  await db.append([drawn, { stream, type: "Called" }]);
  await db.setLimits({ stream, maxCount: 1 });
  const seen: number[] = [];
  await db.decide({ ...counter, last: true }, { query: [{ tags: drawn.tags }] }, async (state) => {
    seen.push(state);
    await db.setLimits({ stream });
    return [drawn];
  });
  assert.deepEqual(seen, [0, 1]);
});

test("a constraint's refusal is typed, and the append is sent once", async () => {
  const rules = { initial: { n: 0 }, on: { A: ".n -= 1" }, constraints: { positive: ".n >= 0" } };
  await firn.declareFold("guarded", { category: "guarded", ...rules });
  let appends = 0;
  const counting = (url: string, init: RequestInit) => {
    if (url.includes("/v1/append")) appends++;
    return fetch(url, init);
  };
  const stream = "guarded-1";
  const refusal = await new Firn(addresses, { fetch: counting })
    .decide({ fold: "guarded" }, { stream, commandId: "guarded" }, () => [{ type: "A" }])
    .catch((error: unknown) => error);
  assert.ok(refusal instanceof ConstraintError && refusal instanceof InvalidError);
  assert.deepEqual(refusal.constraint, { name: "positive", fold: "guarded", stream, index: 0 });
  assert.equal(appends, 1);
});

test("a decision is unknown if the node is lost after it has answered the append", async () => {
  const commandId = newId();
  let isStored = false;
  const losing = new Firn(addresses, {
    async fetch(url, init) {
      if (isStored) return Response.json({ kind: "unavailable", final: true }, { status: 503 });
      isStored = url.includes("/v1/append?");
      if (isStored) await (await fetch(url, init)).text(); // the answer is that of a retry
      return fetch(url, init);
    },
  });
  const options = { stream: "lost-1", commandId, commandInput: 1 };
  const deciding = losing.decide(counter, options, () => [{ type: "A" }]);
  await assert.rejects(deciding, { kind: "unknown", ids: [await deriveId(commandId, 0)] });
});

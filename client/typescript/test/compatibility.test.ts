// What programs without declared events, and runtimes without the modules of Node.js, rely on.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { promisify } from "node:util";
import type { Condition, EventShape, Firn, Query, ReadOptions, Write } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all, bundle } from "./helpers.js";

type Door = { type: "Opened" } | { type: "Closed" };

const { firn, addresses, stop } = await startFirn<Door>();
after(stop);

test("a client with its own union takes any strings as names of types", async () => {
  const types: string[] = ["Closed"];
  const query: Query = [{ types }];
  const stream = "door-1";
  const condition: Condition = { failIfEventsMatch: query };
  const conditions: Write<Door>[] = [
    { stream, unlessHas: types },
    { stream: "lock-1", unlessHas: ["OfAnotherUnion"] },
    condition,
  ];
  await firn.append(stream, [{ type: "Opened", unlessHas: types }, ...conditions]);
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  await firn.decide(counter, { stream, query }, () => [{ type: "Closed", unlessHas: types }]);
  await firn.declareGroup("doors", { types });
  await firn.follow({ query }).return();

  const options: ReadOptions = { types };
  const generic = <E extends EventShape>(client: Firn<E>) => client.read({ types });
  assert.equal((await all(firn.read(options))).length, 1);
  assert.equal((await all((firn satisfies Firn).read(options))).length, 1);
  assert.equal((await all(generic(firn))).length, 1);
});

const withoutAmbientIds = `
import { correlated, Firn } from "@firndb/client";
const firn = new Firn(process.argv[2]);
await firn.append("early-1", [{ type: "A" }]);
await firn.declareGroup("early", { category: "early" });
const stop = new AbortController();
await firn.work("early", async (event) => {
  stop.abort();
  await firn.append("effect-1", [{ type: "B" }]);
  await firn.append("effect-1", [{ type: "C" }], { causedBy: event });
}, { signal: stop.signal });
for await (const event of firn.read({ stream: "effect-1" })) console.log("causationId" in event);
try {
  correlated("talk", () => {});
} catch (error) {
  console.log(error.message);
}`;

test("a bundle for browsers propagates no ids", async () => {
  const program = bundle(withoutAmbientIds, "--platform=browser", "--format=esm");
  const args = [program, String(addresses[0])];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 50_000 });
  assert.match(stdout, /^false\ntrue\n.*AsyncLocalStorage.*pass the causedBy option/);
  const { engines } = JSON.parse(readFileSync("node_modules/@firndb/client/package.json", "utf8"));
  assert.equal(engines.node, ">=26");
});

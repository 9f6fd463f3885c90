// A result that a restore has lost is refused as a point in time, and one that has survived is not.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { Firn, OtherHistoryError } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all, runFirn } from "./helpers.js";

type Result = { position: number };

const stream = "order-1";
const count = "SELECT count(*) FROM events";
const many = (length: number) => Array.from({ length }, () => ({ type: "Other" }));

async function first<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new Error("there is no item");
}

async function results(firn: Firn): Promise<Record<string, Result>> {
  const appended = await firn.append(stream, [{ type: "Placed", data: {} }]);
  return {
    appended,
    parsed: JSON.parse(JSON.stringify(appended)),
    checked: await firn.append([{ stream, expect: "exists" }]),
    undecided: await firn.decide({ initial: () => 0, evolve: () => 0 }, { stream }, () => []),
    event: await first(firn.read({ stream, backwards: true })),
    state: (await firn.state(stream)) as Result,
    rows: await firn.sql(count),
    watched: await first(firn.watch(count)),
    checkpoint: (await first(firn.follow({ from: "end" }))) as Result,
    head: await firn.head(),
    changed: await firn.setLimits({ stream, maxCount: 1000 }),
  };
}

const calls: Record<string, (firn: Firn, point: Result) => Promise<unknown>> = {
  "read at": (firn, at) => all(firn.read({ stream, at })),
  "read waitFor": (firn, waitFor) => all(firn.read({ stream, waitFor })),
  "read from": (firn, from) => all(firn.read({ from })),
  follow: (firn, from) => first(firn.follow({ from })),
  state: (firn, at) => firn.state(stream, { at }),
  stream: (firn, waitFor) => firn.stream(stream, { waitFor }),
  streams: (firn, at) => all(firn.streams({ at })),
  head: (firn, at) => firn.head({ at }),
  "sql at": (firn, at) => firn.sql(count, [], { at }),
  "sql waitFor": (firn, waitFor) => firn.sql(count, [], { waitFor }),
  watch: (firn, waitFor) => first(firn.watch(count, [], { waitFor })),
  schedules: (firn, waitFor) => all(firn.schedules({ waitFor })),
  erasures: (firn, waitFor) => all(firn.erasures({ waitFor })),
  redeliver: (firn, to) => firn.redeliver("idle", { to, dryRun: true }),
  declareGroup: (firn, from) => firn.declareGroup(`g${randomUUID()}`, { from }),
};

test("only a lost result is refused", async (t) => {
  const dir = await mkdtemp(join(tmpdir(), "firn-"));
  process.env.FIRN_CONFIG_DIR = dir; // where a backup's location is recorded
  const before = await startFirn();
  t.after(before.stop);
  await before.firn.declareGroup("idle", { category: "other" });
  const survived = await results(before.firn);
  runFirn(before.addresses, ["backup", "create", join(dir, "backup")]);
  await before.firn.append("filler-1", many(100));
  const lost = await results(before.firn);

  runFirn(before.addresses, ["restore", join(dir, "backup"), `--to=${join(dir, "up", "n1")}`]);
  const flags = [`--dir=${join(dir, "up")}`, "--nodes=1", "--port=0", "--stop-on-stdin-close"];
  const node = spawn(process.env.FIRN_BIN ?? "firn", ["up", ...flags, "--output=json"]);
  t.after(async () => {
    node.stdin.end();
    await once(node, "exit");
    await rm(dir, { recursive: true });
  });
  const firn = new Firn(`http://${JSON.parse(await first(createInterface(node.stdout))).http}`);

  for (const positions of ["unused", "used again"]) {
    await firn.append(stream, many(positions === "unused" ? 1 : 200));
    for (const [name, call] of Object.entries(calls)) {
      for (const point of Object.values(survived)) await call(firn, point);
      for (const [kind, point] of Object.entries(lost)) {
        const which = `${name} with ${kind}, at a position that is ${positions}`;
        await assert.rejects(call(firn, point), OtherHistoryError, which);
      }
    }
  }
  await firn.head({ waitFor: { position: Number(lost.appended?.position) } });
});

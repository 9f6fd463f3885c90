// Workers and leaders that are killed while batches are under way.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { describe, type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Firn } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { Cluster } from "./cluster.js";

function startWorker(t: TestContext, addresses: string[], ...args: (string | number)[]) {
  const all = ["worker-process.js", addresses.join(), ...args.map(String)];
  const worker = spawn(process.execPath, all, { stdio: "ignore" });
  t.after(() => worker.kill("SIGKILL"));
  return worker;
}

const newLog = () => `${mkdtempSync("worker-")}/log`;
const linesOf = (log: string) => readFileSync(log, "utf8").trim().split("\n");

describe("crashes", { concurrency: true, timeout: 120_000 }, () => {
  test("no event is lost or overtaken if the worker and the leader are killed", async (t) => {
    const cluster = new Cluster();
    t.after(() => cluster.stop());
    await cluster.start("--heartbeat=1s");
    const firn = new Firn(cluster.addresses);
    const events = Array.from({ length: 1000 }, (_, i) => ({ stream: `a-${i % 100}`, type: "A" }));
    const { position } = await firn.append(events);
    await firn.append(events);
    await firn.declareGroup("g", { category: "a", lease: "2s", retryMin: 10, maxAttempts: 100 });

    const log = newLog();
    await once(startWorker(t, cluster.addresses, "g", log, position - 500), "exit");
    const handled = linesOf(log);
    const distinct = new Set(handled);
    const killAt = distinct.size + 300;
    let killed: Promise<unknown> | undefined;
    const stop = new AbortController();
    const handle = async ({ stream, revision }: { stream: string; revision: number }) => {
      handled.push(`${stream} ${revision}`);
      distinct.add(`${stream} ${revision}`);
      if (distinct.size >= killAt) killed ??= cluster.killLeader();
      if (distinct.size >= killAt + 300) await killed;
      if (distinct.size === 2000) stop.abort();
    };
    await firn.work("g", handle, { concurrency: 4, signal: stop.signal, onError() {} });

    const latest = new Map<string, number>();
    for (const [stream = "", revision] of handled.map((line) => line.split(" "))) {
      const before = latest.get(stream) ?? -1;
      assert.ok(Number(revision) <= before + 1, `${stream}: ${revision} after ${before}`);
      latest.set(stream, Math.max(before, Number(revision)));
    }
  });

  for (const maxAttempts of [1, 2]) {
    test(`only the event that kills its worker is parked, with ${maxAttempts} attempts`, async (t) => {
      const { firn, addresses, stop, waitUntilIdle } = await startFirn();
      t.after(stop);
      const events = Array.from({ length: 80 }, (_, i) => ({ stream: `a-${i}`, type: "A" }));
      const { writes } = await firn.append(events);
      const fatal = writes.find(({ stream }) => stream === "a-40")?.firstPosition ?? 0;
      await firn.declareGroup("g", { category: "a", lease: "4s", retryMin: 10, maxAttempts });

      const log = newLog();
      for (let crashes = 0; crashes < maxAttempts; crashes++) {
        await once(startWorker(t, addresses, "g", log, fatal), "exit");
      }
      startWorker(t, addresses, "g", log, fatal);
      while ((await waitUntilIdle("g", { timeout: 60_000 })).retrying > 0) await sleep(50);
      const { parked } = await (await fetch(`${addresses[0]}/v1/groups/g/parked`)).json();
      assert.equal(parked.length, 1);
      assert.match(JSON.stringify(parked), /"a-40"/);
      assert.equal(new Set(linesOf(log)).size, events.length);
    });
  }
});

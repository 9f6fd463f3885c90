// A Cloudflare Worker with one client for all its requests.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { after, type TestContext, test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import { all, bundle } from "./helpers.js";

const { firn, addresses, stop } = await startFirn({ nodes: 2 });
after(stop);

const worker = `
  import { Firn } from "@firndb/client";
  const token = () => scheduler.wait(20).then(() => "any");
  const firn = new Firn(${JSON.stringify(addresses)}, { token, timeout: 10_000 });
  const counter = { initial: () => 0, evolve: (n) => n + 1 };
  const calls = {
    append: (stream) => firn.append(stream, [{ type: "A" }]),
    decide: (stream) => firn.decide(counter, { stream, tries: 200 }, () => [{ type: "A" }]),
    // The request ends while its calls are running, so workerd drops them.
    async abandon(stream, ms, count = 2) {
      for (let i = 0; i < count; i++) calls[i === 0 ? "decide" : "append"](stream);
      await scheduler.wait(Number(ms));
    },
  };
  export default {
    async fetch({ url }) {
      const [call, ...args] = new URL(url).pathname.slice(1).split("/");
      return new Response(await calls[call](...args).then(() => "ok", String));
    },
  };`;

const config = (date: string) => `
  using Workerd = import "/workerd/workerd.capnp";
  const config :Workerd.Config = (
    services = [
      (name = "main", worker = (
        modules = [(name = "main.mjs", esModule = embed "main.mjs")],
        compatibilityDate = "${date}",
      )),
      (name = "internet", network = (allow = ["127.0.0.1/32"])),
    ],
    sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")],
  );`;

/** Bundles the Worker as Wrangler does, and returns a function that sends it a request. */
async function startWorker(
  t: TestContext,
  date = "2027-01-01",
): Promise<(path: string) => Promise<string>> {
  const flags = ["--format=esm", "--conditions=workerd,worker,browser", "--external:node:*"];
  const path = join(dirname(bundle(worker, ...flags)), "config.capnp");
  writeFileSync(path, config(date));
  const child = spawn("workerd", ["serve", path, "--control-fd=3"], {
    stdio: ["ignore", "inherit", "inherit", "pipe"],
  });
  t.after(() => child.kill("SIGKILL") && once(child, "exit"));
  for await (const line of createInterface(child.stdio[3] as Readable)) {
    const { port } = JSON.parse(line);
    return async (path) => (await fetch(`http://127.0.0.1:${port}/${path}`)).text();
  }
  assert.fail("workerd has ended");
}

test("concurrent requests each get their own result", { timeout: 60_000 }, async (t) => {
  const ask = await startWorker(t);
  const caller = async (_: unknown, n: number) => {
    for (let i = 0; i < 6; i++) {
      // Whatever this request had started for the others would end with it.
      if (n % 4 === 0) await ask("abandon/dropped-2/0");
      assert.equal(await ask(`append/busy-${n}`), "ok");
    }
    assert.equal(await ask("decide/busy-all"), "ok");
  };
  await Promise.all(Array.from({ length: 16 }, caller));
  assert.equal((await all(firn.read({ category: "busy" }))).length, 16 * 7);
});

test("a request that ends midway holds up no other", { timeout: 60_000 }, async (t) => {
  // The calls are dropped while they wait for the token, for the nodes' checks, and for appends.
  for (const ms of [0, 21]) {
    const ask = await startWorker(t);
    for (let round = 0; round < 2; round++) {
      assert.equal(await ask(`abandon/dropped-1/${round === 0 ? ms : 0}/70`), "ok");
      assert.equal(await ask("append/dropped-1"), "ok");
      assert.equal(await ask("decide/dropped-1"), "ok");
    }
  }
});

test("a Worker from before Node.js's modules were the default appends", async (t) => {
  const ask = await startWorker(t, "2024-01-01");
  assert.equal(await ask("decide/old-1"), "ok");
});

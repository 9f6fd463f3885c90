import assert from "node:assert/strict";
import { ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { given, startFirn } from "@firndb/client/testing";
import { inCheckout } from "./helpers.js";

const dayMs = 86_400_000;
const definitions = await mkdtemp(join(tmpdir(), "firn-fixtures-"));
const vectors: {
  definitions: string;
  cases: { past: { type: string; data: unknown }[]; state: unknown }[];
} = JSON.parse(await readFile(inCheckout("client/scenarios/vectors/given.json"), "utf8"));
await writeFile(join(definitions, "tally.yaml"), vectors.definitions);
const server = await startFirn({ testClock: true });
const { firn } = server;
after(() => Promise.all([server.stop(), rm(definitions, { recursive: true })]));

test("an advance fires schedules at their times", async () => {
  const began = await server.now();
  const dayOf = (time: Date) => Math.floor((time.getTime() - began.getTime()) / dayMs);
  await firn.append(
    "hold-1",
    ["3d", "15d"].map((due) => ({ schedule: due, due, events: [{ type: "Ended" }] })),
  );
  assert.equal(dayOf(await server.advance("14d")), 14);
  await server.advance(6 * dayMs, { jump: true });
  const days = [];
  for await (const event of firn.read({ stream: "hold-1" })) days.push(dayOf(event.time));
  assert.deepEqual(days, [3, 20]);
  await assert.rejects(server.advance(-1), /only moves forward/);
});

test("workers keep up with the clock", async (t) => {
  await firn.declareGroup("pay", { category: "payout", maxAttempts: 3, retryMin: "1h" });
  await firn.append("payout-1", [{ type: "Requested" }]);
  const stop = new AbortController();
  const fail = () => Promise.reject(new Error("the provider is down"));
  const working = firn.work("pay", fail, { signal: stop.signal, onError() {} });
  t.after(() => {
    stop.abort();
    return working;
  });
  const { retrying, nextRetry } = await server.waitUntilIdle("pay");
  assert.ok(retrying === 1 && nextRetry && nextRetry > (await server.now()));
  await server.advance("1d", { groups: "pay" });
  assert.deepEqual(await server.waitUntilIdle(["pay"]), { parked: 1, retrying: 0 });
});

test("a fixture uses only its own server", async (t) => {
  const head = await firn.head();
  const others = {
    FIRN_URL: server.addresses[0],
    FIRN_ADDR: server.addr,
    FIRN_CLUSTER_ID: randomUUID(),
    FIRN_TOKEN: "not a token",
  };
  Object.assign(process.env, others);
  t.after(() => {
    for (const name of Object.keys(others)) delete process.env[name];
  });
  t.mock.method(globalThis, "fetch", () => assert.fail("the global fetch may use a proxy"));

  const samePort = [`--port=${server.addr.split(":")[1]}`];
  await assert.rejects(startFirn({ definitions, args: samePort }), /in use/);
  const own = await startFirn({ definitions, args: ["--nodes", "2"] });
  t.after(own.stop);
  assert.equal(own.addresses.length, 2);
  await own.firn.append("tally-1", [{ type: "Added" }]);
  assert.deepEqual((await own.firn.state("tally-1")).state, { n: 11 });
  await assert.rejects(own.advance("1d"), /--test-clock/);
  assert.deepEqual(await firn.head(), head);
});

test("given takes a declared fold", async () => {
  const fold = { fold: "tally" };
  const added = { stream: "tally-1", type: "Added" };
  const report = (data: unknown) => [{ type: "Reported", data }];
  for (const { past, state } of vectors.cases) {
    const events = past.map((event) => ({ stream: "tally-1", ...event }));
    const options = past.length > 0 ? { definitions } : { definitions, stream: "tally-1" };
    await given(fold, events, options).when(report).expect(report(state));
  }
  await assert.rejects(given(fold, [added]).when(report).throws(Error), /definitions is missing/);
  assert.throws(() => given(fold, [], { definitions }), /needs one stream/);
  const mistyped = given(fold, [added], { definitions, stream: "tally-l" });
  await assert.rejects(mistyped.when(report).throws(Error), /"tally-l"; name one of \["tally-1"]/);
});

test("a server stops when its test is killed", { timeout: 120_000 }, async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "firn-killed-"));
  t.after(() => rm(directory, { recursive: true }));
  const hasData = async () => (await readdir(directory)).some((name) => /^firn-up-/.test(name));
  const script = `import("@firndb/client/testing").then((m) => m.startFirn()).then(console.log)`;
  const env = { ...process.env, TMPDIR: directory };
  const child = spawn(process.execPath, ["-e", script], { env, timeout: 120_000 });
  await once(child.stdout, "data");
  assert.ok(await hasData());
  child.kill("SIGKILL");
  while (await hasData()) await pause(20, undefined, { signal: t.signal });
});

test("stop needs no signal, which Windows lacks", { timeout: 120_000 }, async (t) => {
  const server = await startFirn();
  t.mock.method(ChildProcess.prototype, "kill", () => true);
  await server.stop();
});

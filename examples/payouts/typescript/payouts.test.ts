import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { ConflictError, ConstraintError, defineEvents, Firn } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { events, versions } from "./events.js";
import { FakeProvider, type Fault } from "./fake-provider.js";
import { handle, request, type Store } from "./payouts.js";

const [ann, funds] = ["account-ann", 1_000_000];
const times = (count: number, fault: Fault) => Array<Fault>(count).fill(fault);

async function start(t: TestContext) {
  const server = await startFirn({ definitions: "../definitions", events, testClock: true });
  const { firn } = server;
  const provider = new FakeProvider();
  const failures: unknown[] = [];
  const stops = [server.stop];
  t.after(async () => {
    for (const stop of stops) await stop();
  });
  await firn.append(ann, [{ type: "Credited", data: { cents: funds } }]);

  /** Returns the function that stops it. */
  function background(run: (signal: AbortSignal) => Promise<void>) {
    const controller = new AbortController();
    const running = run(controller.signal);
    const stop = () => {
      controller.abort();
      return running;
    };
    stops.unshift(stop);
    return stop;
  }

  function startWorker(reader: Pick<Store, "work"> = firn) {
    const options = { concurrency: 4, onError: (error: unknown) => failures.push(error) };
    return background((signal) =>
      reader.work("payouts", (event) => handle(firn, provider, event), { ...options, signal }),
    );
  }

  const spent = async () => funds - (await firn.state<{ balance: number }>(ann)).state.balance;
  const paid = () => [...provider.paid.values()].reduce((sum, cents) => sum + cents, 0);
  return { server, firn, provider, failures, background, startWorker, spent, paid };
}

test("a payout is refunded after 14 days", async (t) => {
  const { server, firn, provider, startWorker, spent } = await start(t);
  startWorker();

  provider.faults.set("payout-1", times(5, "down"));
  await request(firn, "payout-1", ann, 2500);
  await server.advance("13d", { groups: "payouts" });
  assert.equal((await server.waitUntilIdle("payouts")).parked, 1);
  assert.equal(await spent(), 2500);
  await server.advance("1d", { groups: "payouts" });
  assert.equal(await spent(), 0);

  await assert.rejects(request(firn, "payout-1", ann, 2500, 2), ConflictError);
  await assert.rejects(request(firn, "payout-2", ann, funds + 1), ConstraintError);
});

test("no payout is both paid and refunded", async (t) => {
  // The statuses are those after the retries, after the timeout, and after all is delivered again.
  const cases: [string, Fault[], string[]][] = [
    ["payout-retried", ["down", "lost"], ["paid", "paid", "paid"]],
    ["payout-parked", times(5, "down"), ["open", "refunded", "refunded"]],
    ["payout-lost", times(5, "lost"), ["open", "paid", "paid"]],
    ["payout-stuck", ["stuck"], ["open", "refunded", "refunded"]],
    ["payout-late", ["late"], ["open", "paid", "paid"]],
    ["payout-unreachable", ["lost", ...times(9, "down")], ["open", "open", "paid"]],
  ];
  const { server, firn, provider, startWorker, spent, paid } = await start(t);
  startWorker();

  async function check(stage: number, parked: number) {
    const idle = await server.waitUntilIdle("payouts");
    assert.deepEqual([idle.parked, idle.retrying], [parked, 0]);
    for (const [payout, , statuses] of cases) {
      const [row] = await firn.sql("SELECT status FROM payouts WHERE _key = ?", [payout]);
      assert.equal(row?.status, statuses[stage], `${payout} at stage ${stage}`);
    }
  }

  for (const [payout, faults] of cases) {
    provider.faults.set(payout, faults);
    await request(firn, payout, ann, 100);
  }
  await server.advance("1d", { groups: "payouts" });
  await check(0, 3);
  await server.advance("14d", { groups: "payouts" });
  await check(1, 4);
  await firn.redeliver("payouts", { types: ["PayoutRequested", "PayoutTimedOut"] });
  await check(2, 0);
  assert.deepEqual([await spent(), paid()], [400, 400]);
});

test("a field is renamed under load", { timeout: 120_000 }, async (t) => {
  const { server, firn, provider, failures, background, startWorker, spent, paid } = await start(t);
  let [sent, version] = [0, 1];

  async function awaitNewPayouts() {
    const payout = `payout-${sent + 20}`;
    while (!provider.paid.has(payout)) {
      assert.deepEqual(failures, []);
      await sleep(10, undefined, { signal: t.signal });
    }
  }

  provider.faults.set("payout-old", ["stuck"]);
  await request(firn, "payout-old", ann, 2500);
  const stopLoad = background(async (signal) => {
    while (!signal.aborted) {
      if (sent < provider.paid.size + 20) await request(firn, `payout-${++sent}`, ann, 1, version);
      await sleep(1);
    }
  });
  const old = { versions: { 1: versions[1] } };
  const oldEvents = defineEvents({ PayoutRequested: old, PayoutTimedOut: old });
  const stopOld = startWorker(new Firn(server.addresses, { events: oldEvents, clusterId: null }));
  await awaitNewPayouts();

  // Step 1: workers that declare both versions replace the old ones.
  startWorker();
  await stopOld();
  await awaitNewPayouts();

  // Step 2. The environment may have the settings of another store.
  const { FIRN_BIN = "firn", PATH } = process.env;
  const apply = ["apply", "../rename", "--addr", server.addr];
  await promisify(execFile)(FIRN_BIN, apply, { env: { PATH } });
  await awaitNewPayouts();

  // Step 3.
  version = 2;
  await awaitNewPayouts();
  await stopLoad();

  const { parked, retrying } = await server.waitUntilIdle("payouts");
  await server.advance("14d", { groups: "payouts" });
  assert.deepEqual([failures, parked, retrying], [[], 0, 0]);
  const last = await firn.read({ stream: `payout-${sent}`, raw: true }).next();
  assert.equal(last.value?.schema, 2);
  assert.deepEqual([await spent(), paid()], [sent, sent]);
  const totals = await firn.sql("SELECT status, sum(cents) FROM payouts GROUP BY 1 ORDER BY 1");
  assert.deepEqual(totals.flatMap(Object.values), ["paid", sent, "refunded", 2500]);
});

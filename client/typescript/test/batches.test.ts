// What a worker does with the deliveries that it has buffered.

import assert from "node:assert/strict";
import { after, type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Firn, InvalidError, type Recorded, type WorkOptions } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

const { firn, addresses, stop, waitUntilIdle } = await startFirn();
after(stop);

const count = 200;
const options = { timeout: 60_000 };

/** Declares a group whose leases outlast the test, with an event in each of its streams. */
async function backlog(name: string): Promise<void> {
  await firn.append(
    Array.from({ length: count }, (_, i) => ({ stream: `${name}-${i}`, type: "A" })),
  );
  await firn.declareGroup(name, { category: name, lease: "10m" });
}

/** Returns a client, and the streams of the first batch that it gets of three events or more. */
function spying(): { client: Firn; batch: string[] } {
  const batch: string[] = [];
  const client = new Firn(addresses, {
    async fetch(url, init) {
      const response = await fetch(url, init);
      if (!url.includes("/take?") || batch.length > 0) return response;
      const { deliveries = [] }: { deliveries?: { event: Recorded }[] } = await response
        .clone()
        .json();
      if (deliveries.length >= 3) batch.push(...deliveries.map(({ event }) => event.stream));
      return response;
    },
  });
  return { client, batch };
}

/** Adds streams to `seen` until it has that many. */
async function drain(client: Firn, group: string, seen: string[], wanted: number) {
  const done = new AbortController();
  const handle = ({ stream }: Recorded, { attempt }: { attempt: number }) => {
    if (seen.push(attempt === 1 ? stream : "a retry") >= wanted) done.abort();
  };
  await client.work(group, handle, { signal: done.signal });
}

function assertEachOnce(seen: string[]): void {
  assert.deepEqual(
    [seen.length, new Set(seen).size, seen.includes("a retry")],
    [count, count, false],
  );
}

test("an event that is erased in the buffer is not handled", options, async () => {
  await backlog("erased");
  const { client, batch } = spying();
  const seen: string[] = [];
  const done = new AbortController();
  const handle = async ({ stream }: Recorded) => {
    seen.push(stream);
    if (stream !== batch[0]) return;
    await firn.erase({ stream: String(batch[1]) });
    await sleep(30); // a buffered event counts as due for 25 ms
  };
  const working = client.work("erased", handle, { signal: done.signal });
  await waitUntilIdle("erased", options).finally(() => done.abort());
  await working;
  assert.equal(seen.length, count - 1);
  assert.ok(!seen.includes(String(batch[1])));
});

test("a slow handler holds only its own event", options, async () => {
  await backlog("slow");
  const { client, batch } = spying();
  const seen: string[] = [];
  const done = new AbortController();
  const handle = async ({ stream }: Recorded) => {
    seen.push(stream);
    if (stream !== batch[0]) return;
    await drain(firn, "slow", seen, count);
    done.abort();
  };
  await client.work("slow", handle, { signal: done.signal });
  assertEachOnce(seen);
  await waitUntilIdle("slow", options);
});

test("a worker that stops gives back what it has not started", options, async () => {
  await backlog("stopped");
  const { client, batch } = spying();
  const seen: string[] = [];
  const done = new AbortController();
  const handle = ({ stream }: Recorded) => {
    seen.push(stream);
    if (stream === batch[0]) done.abort();
  };
  await client.work("stopped", handle, { signal: done.signal });
  assert.equal(seen.at(-1), batch[0]);
  await drain(firn, "stopped", seen, count);
  assertEachOnce(seen);
  await waitUntilIdle("stopped", options);
});

interface Script {
  /** The streams of each take. A delivery's token is its stream and the take's number. */
  takes: string[][];
  handle?(stream: string, clock: { now: number }): unknown;
  takeMs?: number;
  due?(tokens: string[]): Response;
  options?: WorkOptions;
}

/** Runs a worker against a mock, on a clock that only handlers move. Returns what has happened. */
async function play(t: TestContext, script: Script): Promise<string[]> {
  const clock = { now: 0 };
  t.mock.method(performance, "now", () => clock.now);
  t.mock.method(globalThis, "setTimeout", () => undefined);
  const log: string[] = [];
  const done = new AbortController();
  let [takes, open] = [0, 0];
  let onSettled = () => {};
  const fetch = async (url: string, init: RequestInit) => {
    const { pathname, searchParams } = new URL(url);
    const body = JSON.parse(String(init.body ?? "{}"));
    if (pathname.endsWith("/take")) {
      const streams = script.takes[takes++];
      clock.now += script.takeMs ?? 0;
      if (streams)
        log.push(`take ${searchParams.get("limit")}+${searchParams.get("prefetch") ?? 0}`);
      else if (open > 0 && script.options?.concurrency)
        await new Promise<void>((r) => (onSettled = r));
      if (!streams) done.abort();
      open += streams?.length ?? 0;
      const deliveries = (streams ?? []).map((stream) => {
        return { token: stream + takes, attempt: 1, last_attempt: false, event: { stream } };
      });
      return Response.json({ deliveries, lease_seconds: 30 });
    }
    if (pathname.endsWith("/due")) return script.due?.(body.tokens) ?? assert.fail("due");
    if (pathname.endsWith("/answer")) {
      assert.ok(String(init.body).length < 512 * 1024);
      log.push(body.answers.map((a: Record<string, string>) => `${a.outcome} ${a.token}`).join());
      open -= body.answers.length;
      if (open === 0) onSettled();
    }
    return Response.json({ group: { ordered: true } });
  };
  const handle = async ({ stream }: Recorded) => {
    await script.handle?.(stream, clock);
  };
  const all = { signal: done.signal, onError() {}, ...script.options };
  await new Firn("https://mock.test", { fetch }).work("g", handle, all);
  t.mock.restoreAll();
  return log;
}

const takesIn = (log: string[]) => log.filter((line) => line.startsWith("take")).join();

test("batches grow fourfold up to the option, and shrink at once", async (t) => {
  const takes = [["a"], ["a"], ["a"], ["slow"], ["a"]];
  const handle = (stream: string, clock: { now: number }) => {
    if (stream === "slow") clock.now += 20;
  };
  const grown = await play(t, { takes, handle, options: { batch: 20 } });
  assert.equal(takesIn(grown), "take 1+0,take 1+3,take 1+15,take 1+19,take 1+0");
  const single = await play(t, { takes, handle, options: { batch: 1 } });
  assert.equal(takesIn(single), Array(5).fill("take 1+0").join());
  for (const batch of [0, 1.5, 4097])
    await assert.rejects(
      firn.work("g", () => {}, { batch }),
      InvalidError,
    );
});

test("an event that has waited is started only if the node confirms it", async (t) => {
  const takes = [["a", "b", "c"]];
  const taking = (ms: number) => (stream: string, clock: { now: number }) => {
    if (stream === "a") clock.now += ms;
  };
  const cases: [number, Script["due"], string][] = [
    [24, undefined, "ack a1,ack b1,ack c1"],
    [25, () => Response.json({ due: ["c1"] }), "ack a1,ack c1"],
    [
      25,
      () => Response.json({ kind: "forbidden" }, { status: 403 }),
      "ack a1,release b1,release c1",
    ],
    [25, () => Response.json({}), "ack a1,release b1,release c1"],
    [100, () => Response.json({ due: ["b1", "c1"] }), "ack a1,release b1,release c1"],
  ];
  for (const [ms, due, answers] of cases) {
    assert.deepEqual(await play(t, { takes, handle: taking(ms), due }), ["take 1+0", answers]);
  }
});

test("a take that was very slow is confirmed before its second event", async (t) => {
  const script = { takes: [["a", "b", "c"]], due: () => Response.json({ due: ["c1"] }) };
  assert.deepEqual(await play(t, { ...script, takeMs: 200 }), ["take 1+0", "ack a1,ack b1,ack c1"]);
  assert.deepEqual(await play(t, { ...script, takeMs: 1000 }), ["take 1+0", "ack a1,ack c1"]);
});

test("a failure affects only its event, and long reasons are sent in parts", async (t) => {
  const streams = Array.from({ length: 200 }, (_, i) => `s${i}-`);
  const handle = (stream: string) => {
    if (stream !== "s7-") throw new Error("\0".repeat(2000));
  };
  const [, ...parts] = await play(t, { takes: [streams], handle });
  assert.equal(parts.length, 3);
  assert.equal(parts.join(), streams.map((s) => `${s === "s7-" ? "ack" : "retry"} ${s}1`).join());
});

test("a stream that comes again waits for its earlier delivery", async (t) => {
  const started: string[] = [];
  let finish = () => {};
  const handle = async (stream: string) => {
    started.push(stream);
    if (started.length === 1) await new Promise<void>((resolve) => (finish = resolve));
    if (stream === "last") finish();
  };
  // After a change of leaders, "a" is running and "b" is buffered behind it.
  const takes = [["a", "x", "y", "b"], ["b"], ["z", "a"], ["last"]];
  const log = await play(t, { takes, handle, options: { concurrency: 3 } });
  assert.deepEqual(started.slice(started.indexOf("last")), ["last", "b", "b"]);
  assert.equal(started.filter((stream) => stream === "a").length, 1, String(log));
});

// Concurrent appends against a mock node, over the client's own connections and through fetch.

import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import type { ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { Firn, type FirnOptions, UnknownError } from "@firndb/client";
import { serve, transports } from "./helpers.js";

interface Seen {
  isShared: boolean;
  streams: string[];
  ids: string[];
  token: string | undefined;
  timeout: string | null;
  bytes: number;
}

const result = (stream: string | undefined) => ({ writes: [{ stream }], position: 1 });
const line = ({ streams }: Seen, index: number) =>
  `${JSON.stringify({ index, result: result(streams[index]) })}\n`;

/** `intercept` returns whether it takes care of the response. Otherwise all appends succeed. */
async function mockNode(t: TestContext, intercept?: (s: Seen, r: ServerResponse) => unknown) {
  const requests: Seen[] = [];
  const address = await serve(t, async (request, response) => {
    const url = new URL(String(request.url), "http://mock.test");
    if (url.pathname === "/v1/cluster") return void response.writeHead(404).end();
    const body = await text(request);
    const events = body
      .trim()
      .split("\n")
      .map((each) => JSON.parse(each).events[0]);
    const seen = {
      isShared: url.pathname === "/v1/appends",
      streams: events.map((event) => event.stream),
      ids: events.map((event) => event.id),
      token: request.headers.authorization,
      timeout: url.searchParams.get("timeout"),
      bytes: Buffer.byteLength(body),
    };
    requests.push(seen);
    if (intercept?.(seen, response)) return;
    const lines = seen.streams.map((_, i) => line(seen, i)).reverse();
    response.end(seen.isShared ? lines.join("") : JSON.stringify(result(seen.streams[0])));
  });
  return { address, requests };
}

/** Fails unless the result is the caller's own. */
async function append(firn: Firn, stream: string, options = {}, data = ""): Promise<void> {
  const { writes } = await firn.append(stream, [{ type: "A", data }], options);
  assert.equal(writes[0]?.stream, stream);
}

const appendAll = (firn: Firn, streams: string[]) =>
  Promise.all(streams.map((s) => append(firn, s)));

for (const [transport, base] of Object.entries(transports)) {
  const client = (address: string, more?: FirnOptions) =>
    new Firn(address, { token: "t", ...base, ...more });

  test(`${transport}: a slow line holds up nobody, and an abort cancels nobody`, async (t) => {
    let finish = () => {};
    const { address, requests } = await mockNode(t, (seen, response) => {
      if (!seen.isShared) return false;
      const last = Buffer.from(line(seen, 2));
      const cut = last.indexOf("ü") + 1; // inside a character
      response.write(Buffer.concat([Buffer.from(line(seen, 1)), last.subarray(0, cut)]));
      finish = () => response.end(last.subarray(cut));
      return true;
    });
    const firn = client(address);
    const giveUp = new AbortController();
    const aborted = append(firn, "aborted", { signal: giveUp.signal, timeout: 1900 });
    const [fast, slow] = [append(firn, "fast"), append(firn, "slow-ü")];
    await fast;
    giveUp.abort();
    await assert.rejects(aborted, UnknownError);
    finish();
    await slow;
    assert.deepEqual(requests[0]?.streams, ["aborted", "fast", "slow-ü"]);
    assert.equal(requests[0]?.timeout, "2000ms");
  });

  test(`${transport}: only appends without a readable line are retried`, async (t) => {
    const { address, requests } = await mockNode(t, (seen, response) => {
      if (requests.length > 1) return false;
      const problem = { kind: "conflict", status: 409, actual: 3 };
      response.write(`${line(seen, 0)}{"index":1,"res\n${JSON.stringify({ index: 2, problem })}\n`);
      return response.end(line(seen, 3).slice(0, -3));
    });
    const firn = client(address);
    const appends = ["ok", "garbled", "refused", "cut", "missing"].map((s) => append(firn, s));
    await assert.rejects(appends[2] as Promise<void>, { kind: "conflict", status: 409, actual: 3 });
    await Promise.all(appends.filter((_, i) => i !== 2));
    const [first, ...later] = requests;
    const retried = new Set(later.flatMap(({ ids }) => ids));
    assert.deepEqual(retried, new Set([1, 3, 4].map((i) => first?.ids[i])));
  });

  test(`${transport}: a node without the route gets each append alone`, async (t) => {
    const { address, requests } = await mockNode(
      t,
      ({ isShared }, response) => isShared && response.writeHead(404).end("404 page not found"),
    );
    const failures: unknown[] = [];
    const onRetry = ({ status }: { status?: number }) => status && failures.push(status);
    const firn = client(address, { onRetry });
    await appendAll(firn, ["a", "b", "c"]);
    await appendAll(firn, ["d", "e"]);
    assert.equal(requests.filter(({ isShared }) => isShared).length, 1);
    assert.deepEqual(failures, []);
  });
}

test("users share no request, and a refused token is renewed once", async (t) => {
  const { address, requests } = await mockNode(
    t,
    ({ token }, response) => token === "Bearer b1" && response.writeHead(401).end(),
  );
  const firn = new Firn(address, { token: "a" });
  let tokens = 0;
  const other = firn.withToken(() => `b${++tokens}`);
  await Promise.all([appendAll(firn, ["a-1", "a-2"]), appendAll(other, ["b-1", "b-2", "b-3"])]);
  assert.equal(tokens, 2);
  assert.ok(requests.some(({ token, isShared }) => token === "Bearer b1" && isShared));
  for (const { token, streams } of requests) {
    for (const stream of streams) assert.equal(token?.[7], stream[0]);
  }
});

test("a fetch that names the user of each call shares only where there are no users", async (t) => {
  for (const access of ["users", "open"]) {
    const { address, requests } = await mockNode(t);
    const caller = new AsyncLocalStorage<string>();
    const cluster = { id: "6f1c1f0e-8d0b-4a53-9f0e-0c6f5b1f2a01", history: "h", access, nodes: [] };
    const firn = new Firn(address, {
      async fetch(url, init) {
        if (url.includes("/v1/cluster")) return Response.json(cluster);
        const headers = { ...init.headers, Authorization: String(caller.getStore()) };
        return fetch(url, { ...init, headers });
      },
    });
    for (let round = 0; round < 2; round++) {
      await Promise.all(["ann", "bob"].map((user) => caller.run(user, () => append(firn, user))));
    }
    const hasMixed = requests.some(({ token, streams }) => streams.some((s) => s !== token));
    assert.equal(hasMixed, access === "open");
  }
});

test("requests keep to their limits", async (t) => {
  const { address, requests } = await mockNode(t);
  const firn = new Firn(address, { token: "t" });
  await appendAll(
    firn,
    Array.from({ length: 600 }, (_, i) => `small-${i}`),
  );
  const wide = Array.from({ length: 20 }, (_, i) =>
    append(firn, `wide-${i}`, {}, "€".repeat(20_000)),
  );
  await Promise.all([...wide, append(firn, "large", {}, "€".repeat(22_000))]);
  for (const { streams, bytes } of requests) {
    assert.ok(streams.length <= (streams.includes("large") ? 1 : 256) && bytes <= 512 * 1024);
  }
});

test("an append that gives up while it gathers is not sent, and the others leave", async () => {
  const sent: string[] = [];
  const held: (() => void)[] = [];
  const fetch = async (_: string, { body }: RequestInit) => {
    if (!body) return new Response("", { status: 404 });
    const { stream } = JSON.parse(String(body)).events[0];
    if (sent.push(stream) <= 2) await new Promise<void>((resolve) => held.push(resolve));
    return Response.json(result(stream));
  };
  const firn = new Firn("https://mock.test", { fetch, token: "t" });
  // Unlike a pause, this lets no timer fire.
  const proceed = async () => {
    for (let i = 0; i < 100; i++) await undefined;
  };
  const first = append(firn, "first");
  await proceed();
  const second = append(firn, "second");
  await proceed();
  const giveUp = new AbortController();
  const aborted = append(firn, "aborted", { signal: giveUp.signal });
  const third = append(firn, "third");
  await proceed();
  giveUp.abort();
  await assert.rejects(aborted, (error) => error === giveUp.signal.reason);
  await third;
  for (const release of held) release();
  await Promise.all([first, second]);
  assert.deepEqual(sent, ["first", "second", "third"]);
});

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { runInNewContext } from "node:vm";
import * as client from "@firndb/client";
import { Firn, FirnError, UnavailableError, UnknownError } from "@firndb/client";
import { inCheckout, serve } from "./helpers.js";

// These names never reach the network: the tests answer in place of fetch.
const first = "https://first.test";
const answering = (answer: () => Response) =>
  new Firn(first, { timeout: 50, fetch: async () => answer() });
const refused = () =>
  new TypeError("fetch failed", { cause: Object.assign(new Error(), { code: "ECONNREFUSED" }) });

test("each kind of docs/errors.md has its class", async () => {
  const page = readFileSync(inCheckout("docs/errors.md"), "utf8");
  const rows = [...page.matchAll(/^\| \d+ \| \[([a-z-]+)\]\S+ \| (\S+) \|/gm)];
  const classes = Object.values(client).filter(
    (c) => Object.getPrototypeOf(c) === FirnError,
  ) as (typeof FirnError)[];
  assert.deepEqual(
    classes.map((c) => `${c.kind} ${c.retry}`).sort(),
    rows.map(([, kind, retry]) => `${kind} ${retry}`).sort(),
  );
  for (const Class of classes) {
    const firn = answering(() => Response.json({ kind: Class.kind, detail: "" }, { status: 500 }));
    await assert.rejects(firn.append("a", [{ type: "A" }]), Class);
  }
});

test("new kinds and the pages of proxies become errors", async () => {
  const novel = answering(() => Response.json({ kind: "novel", retry: "no" }, { status: 400 }));
  await assert.rejects(novel.head(), { name: "FirnError", kind: "novel" });
  const proxy = answering(() => new Response("<h1>Bad Gateway</h1>", { status: 502 }));
  await assert.rejects(proxy.head(), UnavailableError);
  await assert.rejects(proxy.append("a", [{ type: "A" }]), UnknownError);
  await assert.rejects(answering(() => new Response("<html>")).head(), /not from Firn's API/);
});

test("an append is unknown only if an attempt may have arrived", async () => {
  const id = client.newId();
  let mayArrive = 0;
  const fetch = async (url: string) => {
    if (url.includes("/v1/cluster")) return Response.json({});
    throw mayArrive-- > 0 ? new TypeError("fetch failed") : refused();
  };
  const firn = new Firn(first, { timeout: 50, fetch });
  await assert.rejects(firn.append("a", [{ type: "A", id }]), UnavailableError);
  mayArrive = 1;
  await assert.rejects(firn.append("a", [{ type: "A", id }]), { kind: "unknown", ids: [id] });
});

test("an append that gets a success from somebody else is unknown", async () => {
  const id = client.newId();
  for (const [body, status] of [
    [null, 204],
    ["<html>", 200],
    ['{"ok":true}', 200],
  ] as const) {
    const firn = answering(() => new Response(body, { status }));
    await assert.rejects(firn.append("a", [{ type: "A", id }]), { kind: "unknown", ids: [id] });
  }
});

test("errors of another realm, as under Jest, keep their meaning", async () => {
  const failing = (code: string) =>
    answering(() => {
      throw runInNewContext(`new TypeError("", { cause: Object.assign(Error(), { code }) })`, {
        code,
      });
    });
  await assert.rejects(failing("CERT_HAS_EXPIRED").head(), { kind: "unauthenticated" });
  await assert.rejects(failing("ECONNREFUSED").head(), /ECONNREFUSED/);
});

test("a hanging node is left", async (t) => {
  const hanging = await serve(t, () => {});
  const working = await serve(t, (_, response) => response.end('{"position":7}'));
  assert.equal((await new Firn([hanging, working]).head()).position, 7);
  const signal = AbortSignal.timeout(20);
  await assert.rejects(new Firn(hanging).head({ signal }), (error) => error === signal.reason);
});

test("the token goes neither to plain http nor to another cluster", async () => {
  const withToken = new Set<string>();
  let up = true;
  const fetch = async (url: string, init: RequestInit) => {
    const { origin } = new URL(url);
    if (new Headers(init.headers).get("Authorization") === "Bearer secret") withToken.add(origin);
    if (origin === first && !up) throw refused();
    const id = origin.includes("other") ? "other" : "ours";
    return Response.json({
      id,
      history: "h",
      nodes: [{ http: "other.test" }, { http: "second.test" }],
    });
  };
  const firn = new Firn(first, { token: "secret", fetch });
  await firn.head();
  up = false;
  await firn.head();
  assert.deepEqual([...withToken], [first, "https://second.test"]);
});

test("an erasure is not sent if its prefix would get lost", async () => {
  const firn = new Firn(first, { fetch: () => assert.fail("it was sent") });
  for (const prefix of ["", undefined, null]) {
    const erasing = firn.erase({ subject: "a:1", prefix: prefix as string });
    await assert.rejects(erasing, /is empty|null as prefix/);
  }
  const options = { purge: true, prefix: "a-" };
  await assert.rejects(firn.erase({ subject: "a:1" }, options), /in the first argument/);
});

test("an erasure of a tenant sends its prefixes", async () => {
  const fetch = async (_: string, { body }: RequestInit) =>
    Response.json({ stream_prefixes: body && JSON.parse(String(body)).stream_prefixes });
  const done = await new Firn(first, { fetch }).erase({ streamPrefixes: ["order-acme-"] });
  assert.deepEqual(done.streamPrefixes, ["order-acme-"]);
});

test("an erasure outlasts the client's timeout, and is repeated with one id", async () => {
  const ids: string[] = [];
  const fetch = async (url: string, { body, signal }: RequestInit) => {
    if (!body) return Response.json({});
    assert.equal(new URL(url).searchParams.get("timeout"), null);
    ids.push(JSON.parse(String(body)).id);
    if (ids.length === 1) return new Response("Bad Gateway", { status: 502 });
    await sleep(3000, undefined, { signal: signal ?? undefined });
    return Response.json({ id: ids[0], purged: true });
  };
  const firn = new Firn(first, { timeout: 2000, fetch });
  const done = await firn.erase({ stream: "a-1" }, { purge: true });
  assert.deepEqual(ids, [done.id, done.id]);
});

/** Gives the answers in turn to the requests that have a body. */
function scripted(answers: Response[]): Firn {
  const notFound = () => new Response("", { status: 404 });
  return new Firn(first, { fetch: async (_, { body }) => (body && answers.shift()) || notFound() });
}

test("a refusal after a lost answer is unknown", async () => {
  for (const kind of ["forbidden", "invalid", "too-large", "unsupported", "damaged", "novel"]) {
    for (const status of [200, 408, 502]) {
      const answers = [
        new Response('{"writes":[', { status }),
        Response.json({ kind }, { status: 400 }),
      ];
      await assert.rejects(scripted(answers).append("a", [{ type: "A" }]), UnknownError);
      assert.equal(answers.length, 0);
    }
  }
});

test("a final error is not retried", async () => {
  const error = { kind: "timeout", retry: "safe", final: true, message: "narrow it" };
  const firn = scripted([
    Response.json(error, { status: 503 }),
    Response.json(error, { status: 503 }),
    new Response(`event: failure\ndata: ${JSON.stringify({ error })}\n\n`),
  ]);
  const want = { ...error, retry: "no" };
  await assert.rejects(firn.sql("SELECT 1"), want);
  await assert.rejects(firn.watch("SELECT 1").next(), want);
  await assert.rejects(firn.watch("SELECT 1").next(), want);
});

test("a burst of calls waits in the client, and holds up only its route", async () => {
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  let sent = 0;
  const fetch = async (_: string, { body }: RequestInit) => {
    if (body) {
      sent++;
      await released;
    }
    return Response.json({ position: 7 });
  };
  const firn = new Firn(first, { fetch });
  let users = 0; // the appends of different users cannot share a request
  const append = (options: client.CallOptions) =>
    firn.withToken(`user-${users++}`).append("a", [{ type: "A" }], options);
  const burst = Array.from({ length: 200 }, () => append({}));
  await assert.rejects(append({ timeout: 10 }), { kind: "unavailable", message: /too many calls/ });
  const signal = AbortSignal.timeout(10);
  await assert.rejects(append({ signal }), (error) => error === signal.reason);
  assert.equal((await firn.head()).position, 7);
  assert.equal(sent, 64);
  release();
  await Promise.all(burst);
  await append({});
  assert.equal(sent, 201);
});

test("a listener that fails is logged, and the call continues", async (t) => {
  const logged = t.mock.method(console, "error", () => {});
  for (const fail of [() => assert.fail("thrown"), async () => assert.fail("rejected")]) {
    const stored = { position: 7, schedules: [{ key: "k", warning: "it is late" }] };
    const answers = [new Response("", { status: 502 }), Response.json(stored)];
    const fetch = async (_: string, { body }: RequestInit) =>
      (body && answers.shift()) || Response.json({});
    const firn = new Firn(first, { fetch, onRetry: fail, onWarning: fail });
    assert.equal((await firn.append("a", [{ type: "A" }])).position, 7);
  }
  await sleep(0);
  assert.equal(logged.mock.callCount(), 4);
});

test("a failure after an append was stored is unknown, with its ids", async () => {
  const id = client.newId();
  const unknown = { kind: "unknown", ids: [id] };
  const unreadable = scripted([Response.json({ schedules: 7 })]);
  await assert.rejects(unreadable.append("a", [{ type: "A", id }]), unknown);

  const tracing: client.FirnOptions["tracing"] = {
    append: (_, run) => run().then(() => assert.fail("the exporter is broken")),
    load: (_, run) => run(),
    handle: (_, run) => run(),
  };
  const traced = new Firn(first, { tracing, fetch: async () => Response.json({}) });
  await assert.rejects(traced.append("a", [{ type: "A", id }]), unknown);
});

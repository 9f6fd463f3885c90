import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { setImmediate, setTimeout } from "node:timers/promises";
import { Firn, type FirnOptions, newId } from "@firndb/client";
import { inCheckout } from "./helpers.js";

interface Step {
  shown: string;
  uses: string;
  warns?: string;
  refuses?: boolean;
}

const vectors: { histories: Record<string, string>; stories: Record<string, Step[]> } = JSON.parse(
  readFileSync(inCheckout("client/scenarios/vectors/histories.json"), "utf8"),
);
const { A: old = "", B: restored = "", S: sibling = "" } = vectors.histories;
const cluster = newId();
const events = [{ type: "A" }];

/** Answers as the nodes of one cluster do. The names never reach the network. */
class Network {
  /** The history of each append. */
  readonly appended: string[] = [];
  readonly warnings: string[] = [];
  /** The history that does not know the client's token. */
  refusing = "";
  afterAppend = () => {};
  delayMs = 0;

  constructor(public histories: Record<string, string | undefined>) {}

  client(hosts: string, options: FirnOptions = {}): Firn {
    return new Firn(
      [...hosts].map((host) => `http://${host}.test`),
      {
        fetch: async (url, init) => {
          const response = this.#answer(new URL(url), new Headers(init.headers));
          if (this.delayMs > 0) await setTimeout(this.delayMs);
          return response;
        },
        onWarning: ({ message }) => this.warnings.push(message),
        ...options,
      },
    );
  }

  #answer(url: URL, sent: Headers): Response {
    const history = this.histories[url.hostname.charAt(0)];
    if (!history) {
      const cause = Object.assign(new Error(), { code: "ECONNREFUSED" });
      throw new TypeError("fetch failed", { cause });
    }
    const headers = { "Firn-Cluster-Id": cluster };
    if ((sent.get("Firn-History-Id") ?? history) !== history) {
      return Response.json({ kind: "unavailable" }, { status: 421, headers });
    }
    if (history === this.refusing) {
      const kind = "unauthenticated";
      return url.searchParams.has("cluster-id")
        ? Response.json({ kind, history }, { status: 401, headers })
        : Response.json({ kind }, { status: 401 });
    }
    if (url.pathname === "/v1/append") {
      this.appended.push(history);
      this.afterAppend();
    }
    const nodes = ["a", "b"].map((id) => ({ id, http: `${id}.test` }));
    const page = { events: [], changes: [], next: "@1", caught_up: false, position: 1, writes: [] };
    return Response.json({ id: cluster, history, nodes, group: {}, ...page }, { headers });
  }
}

/** Returns a function that makes the next survey due. */
function clockOf(t: TestContext): () => void {
  const now = performance.now.bind(performance);
  let ahead = 0;
  t.mock.method(performance, "now", () => now() + ahead);
  return () => {
    ahead += 5000;
  };
}

test("the choice of a history matches the shared vectors", async () => {
  const { Lineage } = await import(
    new URL("lineage.js", import.meta.resolve("@firndb/client")).href
  );
  for (const [name, steps] of Object.entries(vectors.stories)) {
    const lineage = new Lineage();
    for (const { shown, uses, warns, refuses = false } of steps) {
      const given = [...shown.replace(/\+.*/, "")].map((_, at) => String(at));
      const answers = [...shown].map(
        (letter, at) => [String(at), vectors.histories[letter]] as const,
      );
      const warning = lineage.decide(given, new Map(answers.filter(([, history]) => history)));
      assert.deepEqual([lineage.own, !!lineage.conflict], [vectors.histories[uses], refuses], name);
      assert.ok(warns ? warning?.includes(warns) : !warning, `${name}: ${warning}`);
    }
  }
});

test("a new client takes the restored minority", async () => {
  for (const clusterId of [null, cluster]) {
    const network = new Network({ a: old, b: old, c: restored });
    await network.client("abc", { clusterId }).append("a", events);
    assert.deepEqual(network.appended, [restored]);
    assert.match(
      network.warnings.join(),
      /at http:..a.test, http:..b.test; history .* at http:..c/,
    );
  }
});

test("a node counts though it refuses the token", async () => {
  for (const clusterId of [null, cluster]) {
    const network = new Network({ a: old, b: restored });
    network.refusing = restored;
    const refused = network.client("ab", { clusterId }).append("a", events);
    await assert.rejects(refused, { kind: "unauthenticated" });
    network.refusing = old;
    await network.client("ab", { clusterId }).append("a", events);
    assert.deepEqual(network.appended, [restored]);
    assert.equal(network.warnings.filter((text) => text.includes("two histories")).length, 2);
  }
});

test("a running client moves to the restored node, and stays", async (t) => {
  const later = clockOf(t);
  const network = new Network({ a: old, b: old });
  const firn = network.client("abc");
  await firn.append("a", events);
  network.histories.c = restored;
  later();
  await firn.append("a", events);
  network.histories.c = undefined;
  later();
  await assert.rejects(firn.append("a", events, { timeout: 200 }), { kind: "unavailable" });
  assert.equal(network.warnings.length, 1);
  network.histories.c = old;
  later();
  await firn.append("a", events);
  assert.deepEqual(network.appended, [old, restored, old]);
});

test("a client on a member notices its only address", async (t) => {
  const later = clockOf(t);
  const network = new Network({ a: old, b: old });
  const firn = network.client("a");
  for (const history of [old, undefined, restored]) {
    network.histories.a = history;
    later();
    await firn.append("a", events);
  }
  assert.deepEqual(network.appended, [old, old, restored]);
});

test("unrelated histories take no change, even if only a member shows one", async (t) => {
  const later = clockOf(t);
  for (const hosts of ["ab", "a"]) {
    const network = new Network({ a: restored, b: restored });
    const firn = network.client(hosts);
    await firn.append("a", events);
    network.histories.a = sibling;
    later();
    await assert.rejects(firn.append("a", events), { kind: "unavailable", message: /Stop the/ });
    await firn.head();
    network.histories.b = undefined;
    later();
    await firn.append("a", events);
    assert.deepEqual(network.appended, [restored, sibling]);
  }
});

test("a distant node counts when the other history has gone", async (t) => {
  const later = clockOf(t);
  for (const remaining of [sibling, old]) {
    const network = new Network({ a: remaining, b: restored });
    network.delayMs = 120;
    const firn = network.client("ab");
    await firn.head();
    network.histories.b = remaining === old ? old : undefined;
    await firn.head({ timeout: 300 }).catch(() => {});
    later();
    await firn.append("a", events);
    assert.deepEqual(network.appended, [remaining]);
  }
});

test("a worker pauses while changes are refused", async () => {
  const firn = new Network({ a: restored, b: sibling }).client("ab");
  const stop = new AbortController();
  let errors = 0;
  const onError = () => {
    if (++errors === 100) stop.abort();
    void setImmediate().then(() => stop.abort());
  };
  await firn.work("billing", () => {}, { signal: stop.signal, onError });
  assert.ok(errors > 0 && errors < 100, `${errors} errors before the event loop had a turn`);
});

test("an unanswered append stays in its history", async () => {
  const network = new Network({ a: old });
  network.afterAppend = () => {
    network.histories = { a: restored };
    throw new TypeError("the connection was lost");
  };
  await assert.rejects(network.client("a").append("a", events), { kind: "unknown" });
  assert.deepEqual(network.appended, [old]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { Firn, type FirnOptions, newId } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

const [ours, other, zero] = [newId(), newId(), "00000000-0000-0000-0000-000000000000"];
const events = [{ type: "A" }];

interface Node {
  cluster: string;
  refuses?: boolean;
  history?: string;
  version?: number;
  hidesCluster?: boolean;
}

const failure = (code: string) =>
  new TypeError("fetch failed", { cause: Object.assign(new Error(), { code }) });

/** Answers as nodes do. The names never reach the network. */
class Network {
  /** The cluster of each append. */
  readonly appended: string[] = [];
  readonly warnings: string[] = [];
  intercept = (_: URL) => {};

  constructor(public nodes: Record<string, Node>) {}

  client(hosts: string, options: FirnOptions = {}): Firn {
    return new Firn(
      [...hosts].map((host) => `http://${host}.test`),
      {
        fetch: async (url) => this.#answer(new URL(url)),
        onWarning: ({ message }) => this.warnings.push(message),
        ...options,
      },
    );
  }

  #answer(url: URL): Response {
    this.intercept(url);
    const node = this.nodes[url.hostname.charAt(0)];
    const named = url.searchParams.get("cluster-id");
    if (!node) throw failure("ECONNREFUSED");
    const { cluster, refuses, history = "h", version = 7 } = node;
    const headers = new Headers();
    if (cluster !== zero && (named || !refuses)) {
      headers.set("Firn-Cluster-Id", refuses ? "other" : cluster);
    }
    if (named && named !== cluster) {
      return Response.json({ kind: "unavailable" }, { status: 421, headers });
    }
    if (refuses) return Response.json({ kind: "unauthenticated" }, { status: 401 });
    if (url.pathname === "/v1/append") this.appended.push(cluster);
    if (url.pathname === "/v1/cluster" && node.hidesCluster)
      return new Response("hidden", { status: 404 });
    const nodes = ["a", "b"].map((id) => ({ id, http: `${id}.test` }));
    const about = { id: cluster, history, version, nodes };
    const page = { events: [], changes: [], next: "@1", caught_up: false };
    return Response.json({ ...about, ...page, position: 1, writes: [] }, { headers });
  }
}

test("a stranger at a given address gets no append", async () => {
  const strangers = [{}, { refuses: true }, { cluster: zero }];
  for (const hosts of ["ab", "a"]) {
    for (const stranger of strangers) {
      const network = new Network({ a: { cluster: ours }, b: { cluster: ours } });
      const firn = network.client(hosts);
      await firn.append("a", events);
      network.nodes.a = { cluster: other, ...stranger };
      await firn.append("a", events);
      assert.deepEqual(network.appended, [ours, ours], JSON.stringify([hosts, stranger]));
    }
  }
});

test("old nodes are refused until they are upgraded", async () => {
  const old = { cluster: ours, version: 6 };
  const network = new Network({ a: old, b: old });
  const firn = network.client("a");
  const message = /^the cluster version is 6, .* Firn 0\.6 or later/;
  await assert.rejects(firn.append("a", events), { kind: "unsupported", message });
  assert.deepEqual(network.appended, []);
  network.nodes.b = { cluster: ours };
  await firn.append("a", events);
  await network.client("a").append("a", events);
  assert.deepEqual(network.appended, [ours, ours]);
});

test("a new cluster is unavailable until it has a version", async () => {
  for (const cluster of [zero, ours]) {
    const node = { cluster, version: 0 };
    const network = new Network({ a: node, b: node });
    const append = network.client("a").append("a", events, { timeout: 200 });
    await assert.rejects(append, { kind: "unavailable", message: /cluster version/ });
    assert.deepEqual(network.appended, []);
  }
});

test("a refused caller does not skip the version check", async () => {
  const network = new Network({ a: { cluster: ours, refuses: true } });
  const firn = network.client("a");
  await assert.rejects(firn.append("a", events), { kind: "unauthenticated" });
  network.nodes.a = { cluster: ours, version: 6 };
  await assert.rejects(firn.append("a", events), { kind: "unsupported" });
});

test("the first calls share one version check, and a hidden version warns", async () => {
  const network = new Network({ a: { cluster: ours } });
  let checks = 0;
  network.intercept = ({ pathname }) => {
    if (pathname === "/v1/cluster") checks++;
  };
  const firn = network.client("a");
  await Promise.all([firn.head(), firn.head(), firn.head()]);
  assert.deepEqual([checks, network.warnings], [1, []]);
  network.nodes.a = { cluster: ours, hidesCluster: true };
  await network.client("a").append("a", events);
  assert.match(network.warnings.join(), /cannot read the cluster version/);
});

test("an address that is down shows no cluster", async () => {
  const network = new Network({ a: { cluster: ours }, b: { cluster: ours } });
  const firn = network.client("ab");
  await firn.append("a", events);
  network.nodes = { a: { cluster: other } };
  await assert.rejects(firn.append("a", events, { timeout: 300 }), { kind: "unavailable" });
  assert.deepEqual(network.appended, [ours]);
});

test("a client never moves to another cluster", async () => {
  for (const clusterId of [undefined, ours]) {
    const network = new Network({ a: { cluster: ours }, b: { cluster: ours } });
    const firn = network.client("ab", { clusterId });
    await firn.append("a", events);
    network.nodes = { a: { cluster: other }, b: { cluster: other } };
    const refusal = { kind: "unavailable", message: /restart the program/ };
    await assert.rejects(firn.append("a", events, { timeout: 300 }), refusal);
    network.nodes.b = { cluster: ours };
    await firn.append("a", events);
    assert.deepEqual(network.appended, [ours, ours]);
  }
});

test("an unanswered append does not follow", async () => {
  const network = new Network({ a: { cluster: ours } });
  const firn = network.client("a");
  await firn.head();
  network.intercept = ({ pathname }) => {
    if (pathname !== "/v1/append" || network.nodes.a?.cluster !== ours) return;
    network.nodes.a = { cluster: other };
    throw failure("ECONNRESET");
  };
  await assert.rejects(firn.append("a", events, { timeout: 300 }), { kind: "unknown" });
  assert.deepEqual(network.appended, []);
});

test("a restored cluster is the same", async () => {
  const network = new Network({ a: { cluster: ours } });
  const firn = network.client("a", { clusterId: ours });
  await firn.append("a", events);
  network.nodes.a = { cluster: ours, history: "restored" };
  await firn.append("a", events);
  assert.deepEqual(network.warnings, []);
});

test("a new client takes the cluster of most addresses", async () => {
  const network = new Network({
    a: { cluster: other },
    b: { cluster: ours },
    c: { cluster: ours },
  });
  await network.client("abc").append("a", events);
  await network.client("ba").append("a", events);
  assert.deepEqual(network.appended, [ours, ours]);
});

test("an id is checked, here and by a real node", async (t) => {
  for (const clusterId of ["", "production", zero]) {
    assert.throws(() => new Firn({ clusterId }), { kind: "invalid", message: /not a cluster id/ });
  }
  const { addresses, stop } = await startFirn();
  t.after(stop);
  const { id } = await (await fetch(`${addresses[0]}/v1/cluster`)).json();
  await new Firn(addresses, { clusterId: id.toUpperCase() }).append("a", events);
  const wrong = new Firn(addresses, { clusterId: other, timeout: 300, onWarning: () => {} });
  await assert.rejects(wrong.head(), { kind: "unavailable" });
});

test("following outlasts an expired certificate", async () => {
  const network = new Network({ a: { cluster: ours } });
  const firn = network.client("a");
  await firn.head();
  let failures = 0;
  network.intercept = () => {
    if (failures-- > 0) throw failure("CERT_HAS_EXPIRED");
  };
  failures = 1;
  await assert.rejects(network.client("a").follow({}).next(), { kind: "unauthenticated" });
  failures = 3;
  assert.equal((await firn.follow({}).next()).value?.kind, "checkpoint");
});

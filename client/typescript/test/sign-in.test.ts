import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Firn, type Recorded, UnauthenticatedError } from "@firndb/client";
import { Cluster } from "./cluster.js";
import { all } from "./helpers.js";
import { Provider } from "./provider.js";

const operator = "the-token-of-the-operator-of-a-test";

/** Starts three nodes that accept the provider's tokens, and returns their addresses. */
async function startNodes(t: TestContext, provider: Provider): Promise<string[]> {
  const dir = await mkdtemp(join(tmpdir(), "firn-"));
  t.after(() => rm(dir, { recursive: true }));
  const [issuers, tokenFile] = [join(dir, "issuers.yaml"), join(dir, "operator.token")];
  const issuer = { issuer: provider.url, audience: "firn", users: [{ user: "shop" }] };
  await writeFile(issuers, JSON.stringify([issuer]));
  await writeFile(tokenFile, operator, { mode: 0o600 });
  const cluster = new Cluster();
  t.after(() => cluster.stop());
  await cluster.start(`--issuers=${issuers}`, `--admin-token-file=${tokenFile}`);
  const create = ["user", "create", `--token-file=${tokenFile}`];
  await cluster.run(...create, "boss", "--role=admin");
  await cluster.run(...create, "shop", "--no-token", "--allow=read,append,consume:order-");
  // A follower learns of a new user a little later.
  for (const address of cluster.addresses) {
    const head = () => new Firn(address, { token: provider.issue().token }).head();
    while (!(await head().catch(() => undefined))) await sleep(50, undefined, { signal: t.signal });
  }
  return cluster.addresses;
}

/** Reads the orders until it has got the last one. */
class Reader {
  readonly issued: ReturnType<Provider["issue"]>[] = [];
  readonly events: Recorded[] = [];
  readonly attempts = new Set<number>();
  readonly #firn: Firn;
  readonly #stop = new AbortController();

  constructor(t: TestContext, addresses: string[], provider: Provider, renews: boolean) {
    const token = () => {
      const issued = provider.issue();
      this.issued.push(issued);
      return issued.token;
    };
    this.#firn = new Firn(addresses, { token: renews ? async () => token() : token() });
    t.after(() => this.#stop.abort());
  }

  get firstEnd(): number {
    return Number(this.issued[0]?.end);
  }

  async follow(): Promise<void> {
    for await (const item of this.#firn.follow({ category: "order", signal: this.#stop.signal })) {
      if (item.kind === "event") this.#got(item.event);
    }
  }

  async watch(): Promise<void> {
    const sql = "SELECT type FROM events WHERE stream = 'order-1' AND type = 'Last'";
    for await (const rows of this.#firn.watch(sql, [], { signal: this.#stop.signal })) {
      if (rows.length > 0) return;
    }
  }

  work(group: string, outlastToken: boolean): Promise<void> {
    return this.#firn.work(
      group,
      async (event, { attempt }) => {
        while (outlastToken && Date.now() <= this.firstEnd) await sleep(50);
        this.attempts.add(attempt);
        this.#got(event);
      },
      { signal: this.#stop.signal },
    );
  }

  #got(event: Recorded): void {
    this.events.push(event);
    if (event.type === "Last") this.#stop.abort();
  }
}

test("only those who renew outlast their tokens", { timeout: 120_000 }, async (t) => {
  const provider = new Provider();
  await provider.start(t);
  const addresses = await startNodes(t, provider);
  const admin = new Firn(addresses, { token: operator });
  for (const group of ["renewing", "fixed"]) {
    await admin.declareGroup(group, { category: "order", maxAttempts: 1 });
  }
  const writer = new Firn(addresses, { token: () => provider.issue().token });
  const positions: number[] = [];
  const append = async (type: string) => {
    positions.push((await writer.append("order-1", [{ type }])).position);
  };
  await append("First");

  const reader = (node: number, renews: boolean) =>
    new Reader(t, [...addresses.slice(node), ...addresses.slice(0, node)], provider, renews);
  const [follower, worker, watcher] = [reader(0, true), reader(1, true), reader(2, true)];
  const [fixedFollower, fixedWorker] = [reader(1, false), reader(2, false)];
  const appendUntil = async (holds: (reader: Reader) => boolean) => {
    while (![follower, worker, watcher].every(holds)) {
      await append("Next");
      await sleep(100, undefined, { signal: t.signal });
    }
  };
  const write = async () => {
    await appendUntil(({ issued }) => issued.length >= 2 && Date.now() > fixedWorker.firstEnd);
    const kid = provider.rotate();
    await appendUntil(({ issued }) => issued.at(-1)?.kid === kid);
    await append("Last");
  };
  await Promise.all([
    write(),
    follower.follow(),
    worker.work("renewing", true),
    watcher.watch(),
    assert.rejects(fixedFollower.follow(), UnauthenticatedError),
    assert.rejects(fixedWorker.work("fixed", false), UnauthenticatedError),
  ]);

  for (const events of [
    await all(admin.read({ stream: "order-1" })),
    follower.events,
    worker.events,
  ]) {
    assert.deepEqual(
      events.map((event) => event.position),
      positions,
    );
  }
  assert.deepEqual([...worker.attempts], [1]);
  const headers = { Authorization: `Bearer ${operator}` };
  const wait = `${addresses[0]}/v1/groups/renewing/wait?position=${positions.at(-1)}`;
  assert.equal((await (await fetch(wait, { headers })).json()).parked, 0);
  for (const { events, firstEnd } of [fixedFollower, fixedWorker]) {
    assert.ok(Number(events.at(-1)?.time) < firstEnd);
  }

  const stranger = new Firn(addresses, { token: () => provider.issue("other").token });
  await assert.rejects(stranger.follow().next(), { kind: "unauthenticated", message: /audience/ });
});

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import { type Deposited, events, groups, type Placed, type Store } from "../src/firn.gen.js";

const secret = "test secret";
const lamp: Placed = { buyer: "ann", seller: "bob", item: "lamp", price: 1000 };

/** Starts a store and two instances of the service. Ann has a wallet, and Bob has a shop. */
async function start(t: TestContext) {
  const store = await startFirn({ definitions: "definitions", events, testClock: true });
  const env = { FIRN_URL: store.addresses.join(), WEBHOOK_SECRET: secret, PORT: "0" };
  const instances = [1, 2].map(() =>
    spawn(process.execPath, ["dist/src/main.js"], { env, stdio: ["ignore", "pipe", "inherit"] }),
  );
  const exits = instances.map((instance) => once(instance, "exit"));
  async function kill() {
    for (const instance of instances) instance.kill("SIGKILL");
    await Promise.all(exits);
  }
  t.after(() => kill().then(store.stop));
  const urls = await Promise.all(
    instances.map(async ({ stdout }) => {
      for await (const url of createInterface(stdout)) return url;
      throw new Error("the service has not started");
    }),
  );

  let requests = 0;
  /** Requests alternate between the instances. Each is signed, though only deposits need it. */
  async function send(method: string, path: string, data?: unknown, key = secret) {
    const body = JSON.stringify(data);
    const signature = createHmac("sha256", key).update(body ?? "");
    const headers = { "x-signature": signature.digest("hex") };
    const response = await fetch(`${urls[requests++ % 2]}${path}`, { method, headers, body });
    return { status: response.status, body: await response.json() };
  }
  const status = async (...request: Parameters<typeof send>) => (await send(...request)).status;
  const get = async (path: string) => (await send("GET", path)).body;
  const balances = (...wallets: string[]) =>
    Promise.all(wallets.map(async (id) => (await get(`/wallets/${id}`)).balance));
  const fund = async (wallet: string, cents: number) =>
    assert.equal(await status("POST", "/deposits", { id: `d${requests}`, wallet, cents }), 200);

  assert.equal(await status("PUT", "/wallets/ann", {}), 200);
  assert.equal(await status("PUT", "/wallets/bob", { shop: "Lamps" }), 200);
  return { store, send, status, get, balances, fund };
}

test("a delivery pays the seller once, minus the commission", async (t) => {
  const { status, balances, fund } = await start(t);
  await fund("ann", 2500);
  assert.equal(await status("PUT", "/orders/1", lamp), 200);
  assert.equal(await status("PUT", "/orders/1", lamp), 200);
  assert.equal(await status("PUT", "/orders/1", { ...lamp, item: "bulb" }), 409);
  assert.deepEqual(await balances("ann", "bob", "platform"), [1500, 0, 0]);

  const deliveries = [1, 2, 3, 4].map(() => status("POST", "/orders/1/delivery"));
  assert.deepEqual(await Promise.all(deliveries), [200, 200, 200, 200]);
  assert.deepEqual(await balances("ann", "bob", "platform"), [1500, 950, 50]);
  assert.equal(await status("POST", "/orders/1/dispute", { reason: "too late" }), 409);
});

test("orders that race cannot overdraw a wallet, and a refused one leaves nothing", async (t) => {
  const { store, status, balances, fund } = await start(t);
  await fund("ann", 2500);
  const ids = [1, 2, 3, 4, 5];
  const placed = await Promise.all(ids.map((id) => status("PUT", `/orders/${id}`, lamp)));
  assert.deepEqual([...placed].sort(), [200, 200, 402, 402, 402]);
  assert.equal(await status("GET", `/orders/${ids[placed.indexOf(402)]}`), 404);
  await store.advance("15d");
  assert.deepEqual(await balances("ann", "bob", "platform"), [500, 1900, 100]);
});

test("the deadline releases an order unless it is disputed", async (t) => {
  const { store, status, get, balances, fund } = await start(t);
  await fund("ann", 2000);
  for (const id of [1, 2]) await status("PUT", `/orders/${id}`, lamp);
  await store.advance("13d");
  assert.equal(await status("POST", "/orders/1/refund"), 409);
  assert.equal(await status("POST", "/orders/2/dispute", { reason: "broken" }), 200);
  assert.deepEqual(await balances("ann", "bob"), [0, 0]);

  await store.advance("2d");
  assert.equal((await get("/orders/1")).status, "released");
  assert.equal((await get("/orders/2")).status, "disputed");
  for (const _ of [1, 2]) assert.equal(await status("POST", "/orders/2/refund"), 200);
  assert.equal(await status("POST", "/orders/2/delivery"), 409);
  assert.deepEqual(await balances("ann", "bob", "platform"), [1000, 950, 50]);
});

test("a webhook takes effect once", async (t) => {
  const { send, status, balances } = await start(t);
  const paid: Deposited = { id: "pay_1", wallet: "ann", cents: 700 };
  assert.equal(await status("POST", "/deposits", paid, "another secret"), 401);
  assert.deepEqual(await balances("ann"), [0]);

  const answers = await Promise.all([1, 2, 3, 4].map(() => send("POST", "/deposits", paid)));
  assert.deepEqual(answers.map(({ body }) => body.repeated).sort(), [false, true, true, true]);
  assert.deepEqual(await send("POST", "/deposits", paid), {
    status: 200,
    body: { repeated: true },
  });
  assert.equal(await status("POST", "/deposits", { ...paid, cents: 701 }), 409);
  assert.equal(await status("POST", "/deposits", { ...paid, wallet: "bob" }), 409);
  assert.deepEqual(await balances("ann", "bob"), [700, 0]);

  const rivals = ["ann", "bob"].map((wallet) => ({ id: "pay_2", wallet, cents: 1 }));
  const raced = await Promise.all(rivals.map((rival) => status("POST", "/deposits", rival)));
  assert.deepEqual([...raced].sort(), [200, 409]);
  assert.deepEqual(await balances("ann", "bob"), raced[0] === 200 ? [701, 0] : [700, 1]);
});

test("a fee is charged or recorded as unpaid, and a redelivery changes neither", async (t) => {
  const { store, get, balances, fund } = await start(t);
  const firn: Store = store.firn;
  async function expectBob(balance: number, unpaid: number) {
    const { parked, retrying } = await store.waitUntilIdle(groups.fees);
    assert.deepEqual([parked, retrying], [0, 0]);
    assert.deepEqual(await get("/wallets/bob"), { opened: true, shop: "Lamps", balance, unpaid });
  }
  // A worker that crashes after its append has not acknowledged, so the event comes again.
  const redeliver = async () => (await firn.redeliver(groups.fees, { types: ["FeeDue"] })).count;

  await store.advance("31d");
  await expectBob(0, 900);
  await fund("bob", 1000);
  assert.equal(await redeliver(), 1);
  await expectBob(1000, 900);

  await store.advance("30d");
  await expectBob(100, 900);
  assert.equal(await redeliver(), 2);
  await expectBob(100, 900);
  assert.deepEqual(await balances("platform"), [900]);
});

test("sales come from the view, without refunded orders", async (t) => {
  const { status, get, fund } = await start(t);
  await fund("ann", 5000);
  for (const id of [1, 2, 3]) await status("PUT", `/orders/${id}`, lamp);
  await status("PUT", "/orders/4", { ...lamp, item: "bulb" });
  await status("POST", "/orders/3/dispute", { reason: "broken" });
  await status("POST", "/orders/3/refund");
  assert.deepEqual(await get("/wallets/bob/sales"), {
    items: [
      { item: "bulb", orders: 1, cents: 1000 },
      { item: "lamp", orders: 2, cents: 2000 },
    ],
    cents: 3000,
  });
  assert.deepEqual(await get("/wallets/ann/sales"), { items: [], cents: 0 });
});

test("bad requests are refused, and move no money", async (t) => {
  const { status, balances, fund } = await start(t);
  await fund("ann", 5000);
  const requests = [
    [400, "PUT", "/orders/1", undefined],
    [400, "PUT", "/orders/1", { ...lamp, item: 7 }],
    [400, "PUT", "/orders/1", { ...lamp, price: -1000 } satisfies Placed],
    [400, "PUT", "/orders/1", { ...lamp, colour: "red" }],
    [413, "PUT", "/orders/1", { ...lamp, item: "x".repeat(20_000) }],
    [422, "PUT", "/orders/1", { ...lamp, buyer: "eve" }],
    [422, "PUT", "/orders/1", { ...lamp, seller: "ann" }],
    [422, "POST", "/deposits", { id: "1", wallet: "eve", cents: 5 }],
    [409, "PUT", "/wallets/eve", { shop: "LAMPS" }],
    [409, "PUT", "/wallets/bob", { shop: "Bulbs" }],
    [404, "GET", "/wallets/eve", undefined],
    [404, "POST", "/orders/1/delivery", undefined],
    [404, "DELETE", "/wallets/ann", undefined],
  ] as const;
  for (const [expected, method, path, data] of requests) {
    assert.equal(await status(method, path, data), expected, `${path} ${JSON.stringify(data)}`);
  }
  assert.deepEqual(await balances("ann", "bob"), [5000, 0]);
});

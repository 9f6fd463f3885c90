// The TypeScript side of bench/compare: main SYSTEM URL CONNECTIONS.
// For each line "WORKLOAD NAME COUNT CALLERS" of its input, it runs that and prints "ITEMS SUM".

import { createInterface } from "node:readline";
import type { Count, Store } from "./store.js";

const [system, url = "", connections] = process.argv.slice(2);
const stores = new Map<number, Store>();

/** Loads only the system's own driver. */
async function open(callers: number): Promise<Store> {
  if (system === "firn") return (await import("./firn.js")).firnStore(url);
  const { pgDriver, postgresDriver, postgresqlStore } = await import("./postgresql.js");
  const driver = { pg: pgDriver, postgres: postgresDriver }[String(system)];
  if (!driver) throw new Error(`${system} is not a system; pass firn, pg or postgres`);
  return postgresqlStore(await driver(url, Math.min(callers, Number(connections))));
}

async function run(workload: string, name: string, times: number, callers: number, count: Count) {
  const store = stores.get(callers) ?? (await open(callers));
  stores.set(callers, store);
  const repeat = async (n: number, step: (i: number) => Promise<unknown>) => {
    for (let i = 0; i < n; i++) await step(i);
  };
  switch (workload) {
    case "append": {
      const caller = (_: unknown, c: number) =>
        repeat(Math.floor(times / callers), async (i) => {
          await store.append(`${name}-${c}`, i);
          count(1);
        });
      return Promise.all(Array.from({ length: callers }, caller));
    }
    case "load":
      return repeat(times, (i) => store.load(`${name}-${i % 100}`, count));
    case "decide":
      return repeat(times, async (i) => count(await store.decide(`${name}-${i}`)));
    case "catchup":
      return store.catchUp(name, times, count);
    case "group":
      return store.work(name, times, count);
    case "query":
      return repeat(times, (i) => store.query(`loaded-${i % 100}`, count));
    default:
      throw new Error(`${workload} is not a workload`);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const [workload = "", name = "", times, callers] = line.split(" ");
  let [items, sum] = [0, 0];
  await run(workload, name, Number(times), Number(callers), (quantity) => {
    items++;
    sum += quantity;
  });
  console.log(`${items} ${sum}`);
}
process.exit(); // the drivers' connections would keep it running

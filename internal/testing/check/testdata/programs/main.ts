// The TypeScript program of TestReleaseIsUpgradedUnderClients, which says what it must do and print.

import { setTimeout } from "node:timers/promises";
import { Firn } from "@firndb/client";

const name = String(process.argv[2]);
const firn = new Firn({ timeout: 300_000 });

async function follow() {
  for await (const item of firn.follow({ category: name })) {
    if (item.kind === "event") console.log(`followed ${item.event.position}`);
  }
}

async function write() {
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  const counted = (n: number) => [{ type: "Counted", data: { n } }];
  for (let n = 0; ; n++) {
    const expect = n > 0 ? n - 1 : "none";
    const appended = await firn.append(`${name}-appended`, counted(n), { expect });
    console.log(`appended ${appended.position}`);
    const command = { stream: `${name}-decided`, commandId: `${name} ${n}`, commandInput: n };
    const decided = await firn.decide(counter, command, counted);
    console.log(`decided ${decided.position}`);
    await setTimeout(100);
  }
}

const work = () => firn.work(name, (event) => console.log(`handled ${event.position}`));

await Promise.all([follow(), work(), write()]);

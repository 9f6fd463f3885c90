import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { after, before, describe, test } from "node:test";

import { Client as Client2 } from "@modelcontextprotocol/client";
import { StdioClientTransport as Transport2 } from "@modelcontextprotocol/client/stdio";
import { Client as Client1 } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport as Transport1 } from "@modelcontextprotocol/sdk/client/stdio.js";

const firn = (...words) => execFileSync("firn", words, { encoding: "utf8" });

// The server is started with the guide's own settings.
const guide = readFileSync("assistants.md", "utf8");
const settings = JSON.parse(guide.match(/```json\n(.*?)```/s)[1]).mcpServers.firn;

const view = `view: unshipped
category: order
on:
  OrderPaid: '.amount = $event.data.amount | .shipped = false'
  OrderShiped: '.shipped = true'
columns: {amount: decimal, shipped: boolean}
`;
const totals = "SELECT status, sum(total), 9007199254740993, 100.10 FROM orders GROUP BY 1";

// Each call, and the command that must print the same.
const calls = [
  ["docs", { page: "guides/stuck-processes" }, ["docs", "guides/stuck-processes"]],
  ["docs", { search: "parked event" }, ["docs", "--search", "parked event"]],
  ["describe", { kind: "fold", name: "order" }, ["fold", "show", "order"]],
  ["describe", { kind: "schema" }, ["schema", "list"]],
  ["describe", { kind: "upcaster" }, ["upcaster", "list"]],
  ["streams", { category: "order" }, ["streams", "--category", "order"]],
  ["read", { stream: "order-600", at: "1" }, ["read", "order-600", "--at", "1"]],
  ["read", { types: ["OrderPaid"], backwards: true }, ["read", "--types", "OrderPaid", "--backwards", "--no-mark"]],
  ["state", { stream: "order-42", at: "1" }, ["state", "order-42", "--at", "1"]],
  ["diff", { stream: "order-42", from: "0", to: "end" }, ["diff", "order-42", "0", "end"]],
  ["blame", { stream: "order-42" }, ["blame", "order-42"]],
  ["sql", { query: totals, at: "@1000" }, ["sql", totals, "--at", "@1000"]],
  ["sql", { query: "SELECT * FROM order_lines" }, ["sql", "SELECT * FROM order_lines"]],
  ["outstanding", { stream: "order-600" }, ["outstanding", "order-600"]],
  ["failures", { kind: "group", name: "shipping" }, ["group", "parked", "shipping"]],
  ["trace", { id: "order-600" }, ["trace", "order-600"]],
  ["whoami", {}, ["whoami"]],
  ["check", { definition: view }, ["apply", "-", "--dry-run", "--examples", "3"]],
];

let shop;

before(async () => {
  const words = ["up", "--example", "--temp", "--nodes", "1", "--port", "0", "--kurrentdb-port", "0", "--stop-on-stdin-close"];
  shop = spawn("firn", words);
  const [[node]] = await Promise.all([once(createInterface(shop.stdout), "line"), isReady(shop.stderr)]);
  firn("context", "create", "staging", "--addr", JSON.parse(node).address);
  firn("context", "use", "staging");
});

async function isReady(messages) {
  const lines = [];
  for await (const line of createInterface(messages)) {
    if (line.startsWith("ready")) return messages.resume();
    lines.push(line);
  }
  throw new Error(`the shop did not start:\n${lines.join("\n")}`);
}

after(async () => {
  shop.stdin.end();
  await once(shop, "exit");
});

for (const [generation, Client, Transport, options] of [
  ["@modelcontextprotocol/sdk", Client1, Transport1, {}],
  ["@modelcontextprotocol/client", Client2, Transport2, { versionNegotiation: { mode: { pin: "2026-07-28" } } }],
]) {
  describe(generation, () => {
    const client = new Client({ name: "test", version: "1" }, options);
    after(() => client.close());

    test("connects", async () => {
      await client.connect(new Transport({ ...settings, env: { FIRN_CONFIG_DIR: process.env.FIRN_CONFIG_DIR } }));
      assert.match(client.getInstructions(), /the context staging/);
    });

    // Returns all parts of an answer, without the messages before them.
    async function ask(name, args) {
      let whole = "";
      for (let cursor; ; ) {
        const { content, isError } = await client.callTool({ name, arguments: { ...args, cursor } });
        assert.equal(content.length, 1);
        assert.equal(Boolean(isError), name === "check", content[0].text); // the checked view has a mistake
        const [messages] = content[0].text.match(/^((firn: |\{"error").*\n)+\n/) ?? [""];
        const part = content[0].text.slice(messages.length);
        assert.ok(Buffer.byteLength(part) <= 32 * 1024);
        whole += part;
        cursor = messages.match(/"cursor": "(.*?)"/)?.[1];
        if (!cursor) return whole;
      }
    }

    const rows = async (name, args) => (await ask(name, args)).trimEnd().split("\n").map((line) => JSON.parse(line));

    test("every tool answers like its command, and changes nothing", async () => {
      const log = firn("read", "--all", "--system", "--backwards", "--limit", "1");
      for (const [name, args, words] of calls) {
        const { stdout } = spawnSync("firn", words, { input: view, encoding: "utf8" });
        assert.notEqual(stdout, "", words.join(" "));
        assert.equal(await ask(name, args), stdout, words.join(" "));
      }
      assert.equal((await rows("status", {}))[0].leader, "n1");
      assert.equal(firn("read", "--all", "--system", "--backwards", "--limit", "1"), log);

      const { tools } = await client.listTools();
      assert.deepEqual(new Set(tools.map((tool) => tool.name)), new Set([...calls.map(([name]) => name), "status"]));
      for (const tool of tools) {
        assert.equal(tool.annotations.readOnlyHint, true);
        assert.ok(guide.includes(`\`${tool.name}\``), `the guide lacks ${tool.name}`);
      }
    });

    test("numbers keep their digits", async () => {
      assert.match(await ask("sql", { query: "SELECT 9007199254740993 AS n, 100.10 + 0.20 AS d" }), /"n":9007199254740993,"d":100.3/);
      assert.match(await ask("read", { stream: "order-600" }), /"total":50\.00/);
    });

    test("a check finds a misspelt type", async () => {
      const [plan] = await rows("check", { definition: view });
      assert.match(plan.notes.join(), /"OrderShiped"; did you mean "OrderShipped"/);
    });

    test("the tools alone find the stuck order", async () => {
      const stuck = [];
      for (const group of await rows("describe", { kind: "group" })) {
        if (group.waiting_events > 0) stuck.push(...(await rows("failures", { kind: "group", name: group.group })));
      }
      assert.deepEqual(stuck.map((event) => event.stream), ["order-600"]);
      const { stream } = stuck[0];
      assert.equal((await rows("state", { stream }))[0].state.status, "paid");

      const [{ groups, schedules }] = await rows("outstanding", { stream });
      const events = groups.flatMap((group) => group.events);
      assert.deepEqual(events.map((event) => `${event.type} ${event.state}`), ["ShipmentRequested parked", "ShipmentTimedOut waiting"]);
      assert.match(events[0].last_error, /courier.*503 Service Unavailable/);
      assert.deepEqual(schedules[0].types, ["OrderRefunded"]);
    });
  });
}

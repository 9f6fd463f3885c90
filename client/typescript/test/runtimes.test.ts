// Programs on Bun, on Deno and in bundles.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { startFirn } from "@firndb/client/testing";
import { all, bundle, serve } from "./helpers.js";

const { firn, addresses, stop } = await startFirn();
after(stop);

const execute = promisify(execFile);

function save(program: string): string {
  const path = join(mkdtempSync("program-"), "main.js");
  writeFileSync(path, program);
  return path;
}

/** Each gives the command that runs a program. Deno may not read the environment. */
const commands = {
  node: (program: string) => [process.execPath, save(program)],
  bun: (program: string) => ["bun", "--no-install", save(program)],
  deno: (program: string) => ["deno", "run", "--no-prompt", "--allow-net=127.0.0.1", save(program)],
  esm: (program: string) => [process.execPath, bundle(program, "--platform=node", "--format=esm")],
  cjs: (program: string) => [process.execPath, bundle(program, "--platform=node", "--format=cjs")],
};

async function run([file, ...args]: string[]): Promise<string> {
  return (await execute(String(file), args, { timeout: 60_000 })).stdout;
}

for (const [name, commandFor] of Object.entries(commands)) {
  test(`${name}: a program appends, propagates ids and ends`, async () => {
    const program = `
      import { correlated, Firn } from "@firndb/client";
      const firn = new Firn("${addresses[0]}");
      correlated("${name}", () => firn.append("${name}-1", [{ type: "A" }]));`;
    await run(commandFor(program));
    assert.equal((await all(firn.read({ correlation: name }))).length, 1);
  });
}

for (const name of ["node", "bun", "deno"] as const) {
  test(`${name}: a request on a connection that breaks is not sent again`, async (t) => {
    const used = new Set<Socket>();
    const broken: boolean[] = [];
    const address = await serve(t, ({ socket, method }, response) => {
      if (method === "GET") response.end("{}");
      else broken.push(used.has(socket.destroy()));
      used.add(socket);
    });
    const program = `
      import { Firn } from "@firndb/client";
      const firn = new Firn("${address}");
      await firn.head();
      await new Promise((resolve) => setTimeout(resolve, 100));
      console.log(await firn.redeliver("g", { streams: ["a-1"] }).catch((error) => error.kind));`;
    assert.equal(await run(commands[name](program)), "unknown\n");
    assert.deepEqual(broken, [true], "one request, on a connection that was used before");
  });

  test(`${name}: an append whose connection is refused is not unknown`, async () => {
    const program = `
      import { once } from "node:events";
      import { createServer } from "node:http";
      import { Firn } from "@firndb/client";
      const server = createServer((_, response) => response.setHeader("Connection", "close").end("{}"));
      await once(server.listen(0, "127.0.0.1"), "listening");
      const firn = new Firn("http://127.0.0.1:" + server.address().port);
      await firn.head();
      await once(server.close(), "close");
      console.log(await firn.append("a", [{ type: "A" }], { timeout: 100 }).catch(({ kind }) => kind));`;
    assert.equal(await run(commands[name](program)), "unavailable\n");
  });
}

test("Bun and Deno play the core of the scenarios", async () => {
  const core = ["append", "commands", "decide", "failover", "follow", "shared", "work", ".* watch"];
  const names = `^(${core.join("|")})(.json| continues)$`;
  const file = "./scenarios.test.js";
  const [bun, deno] = await Promise.all([
    execute("bun", ["test", file, `--test-name-pattern=${names}`]),
    execute("deno", ["test", "--allow-all", "--no-check", `--filter=/${names}/`, file]),
  ]);
  assert.match(bun.stderr, RegExp(` ${core.length} pass`));
  assert.match(deno.stdout, RegExp(` ${core.length} passed`));
});

test("a handler of Bun.serve appends", async () => {
  const program = `
    import { Firn } from "@firndb/client";
    const firn = new Firn("${addresses[0]}");
    const server = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      fetch: async () => Response.json(await firn.append("served-1", [{ type: "A" }])),
    });
    await Promise.all(Array.from({ length: 16 }, async () => (await fetch(server.url)).json()));
    await server.stop();`;
  await run(commands.bun(program));
  assert.equal((await firn.stream("served-1")).revision, 15);
});

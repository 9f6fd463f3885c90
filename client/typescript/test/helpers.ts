import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { promisify } from "node:util";

/** The tests run outside the checkout, which FIRN_CHECKOUT names. */
export function inCheckout(...path: string[]): string {
  return join(process.env.FIRN_CHECKOUT ?? "../..", ...path);
}

/** The options with which a client uses each of its transports. */
export const transports = {
  socket: {},
  fetch: { fetch: (url: string, init: RequestInit) => fetch(url, init) },
};

export async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}

/** Serves on a free port until the test ends, and returns the address. */
export async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Runs the text of a module in a new Node.js process, and returns its output. */
export async function runModule(program: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
  const args = ["--input-type=module", "--eval", program];
  const options = { env: { ...process.env, ...env }, timeout: 60_000 };
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

/** Bundles the text of a module with esbuild, and returns the path of the result. */
export function bundle(program: string, ...flags: string[]): string {
  const path = join(
    mkdtempSync("bundle-"),
    flags.includes("--format=cjs") ? "main.cjs" : "main.mjs",
  );
  const args = ["--bundle", "--log-level=warning", `--outfile=${path}`, ...flags];
  execFileSync("esbuild", args, { input: program });
  return path;
}

/** Runs a command of the binary against a store of `startFirn`, and returns its output. */
export function runFirn(addresses: string[], args: string[], token = ""): string {
  const port = Number(new URL(String(addresses[0])).port) - 20; // see firn up --help
  const env = { ...process.env, FIRN_ADDR: `127.0.0.1:${port}`, FIRN_TOKEN: token };
  return String(execFileSync(process.env.FIRN_BIN ?? "firn", args, { env, stdio: "pipe" }));
}

/** Adds a user, and returns its token. */
export function addUser(addresses: string[], args: string[], adminToken = ""): string {
  return JSON.parse(runFirn(addresses, ["user", "create", ...args], adminToken)).token;
}

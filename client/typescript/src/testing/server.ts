import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import type { Events } from "../events.js";
import { Firn } from "../firn.js";
import type { EventShape } from "../types.js";

export interface StartOptions<E extends EventShape = EventShape> {
  /** The default is FIRN_BIN, or else `firn` in the PATH. */
  binary?: string;
  /** The default is 1. */
  nodes?: number;
  /** More flags for `firn up`. */
  args?: readonly string[];
  /** A directory for `firn apply`. */
  definitions?: string;
  /** For the client. */
  events?: Events<E>;
}

export interface TestFirn<E extends EventShape = EventShape> {
  firn: Firn<E>;
  addresses: string[];
  /** Ends the store and removes its data. */
  stop(): Promise<void>;
}

const startTimeoutMs = 60_000;
const portMin = 10_100; // fetch refuses some ports, of which 10080 is the highest
const portMax = 30_000;

/** Starts a throw-away store without events on free loopback ports. */
export async function startFirn<E extends EventShape = EventShape>(
  options: StartOptions<E> = {},
): Promise<TestFirn<E>> {
  // `firn up` needs a block of ports, which nobody can reserve for it, so it tries some.
  for (let tries = 1; ; tries++) {
    try {
      return await start(options, randomInt(portMin, portMax));
    } catch (error) {
      if (tries === 10 || !/in use|only one usage/i.test(String(error))) throw error;
    }
  }
}

async function start<E extends EventShape>(options: StartOptions<E>, port: number) {
  const { binary = process.env.FIRN_BIN || "firn", nodes = 1, args = [] } = options;
  const flags = ["--temp", `--nodes=${nodes}`, `--port=${port}`, "--kurrentdb-port=0", ...args];
  const child = spawn(binary, ["up", ...flags], { stdio: ["ignore", "pipe", "pipe"] });
  const kill = () => void child.kill();
  process.once("exit", kill);
  const closed = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async () => {
    process.off("exit", kill);
    kill();
    await closed;
  };

  const timer = setTimeout(kill, startTimeoutMs);
  try {
    await new Promise<void>((resolve, reject) => {
      let output = "";
      for (const input of [child.stdout, child.stderr]) {
        createInterface({ input }).on("line", (line) => {
          output = `${output}\n${line}`.slice(-4000);
          if (line.startsWith("ready")) resolve();
        });
      }
      child.once("error", (cause) => {
        const advice = "install Firn and put it in the PATH, or set FIRN_BIN";
        reject(new Error(`cannot run ${JSON.stringify(binary)}; ${advice}`, { cause }));
      });
      void closed.then(() => reject(new Error(`firn up ended before it was ready:${output}`)));
    });
    if (options.definitions !== undefined) await apply(binary, options.definitions, port);
  } catch (error) {
    await stop();
    throw error;
  } finally {
    clearTimeout(timer);
  }
  const addresses = Array.from({ length: nodes }, (_, i) => `http://127.0.0.1:${port + 20 + i}`);
  return {
    firn: new Firn(addresses, { events: options.events, clusterId: null }),
    addresses,
    stop,
  };
}

/** The environment's token and certificates are for another store. */
async function apply(binary: string, definitions: string, port: number) {
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("FIRN_"));
  const args = ["apply", `--addr=127.0.0.1:${port}`, "--yes", "--", definitions];
  await promisify(execFile)(binary, args, { env: Object.fromEntries(own) });
}

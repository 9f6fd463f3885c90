import { execFile, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdtemp, open, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";

/** A line that `firn up` prints once it has its ports. */
interface Node {
  address: string;
  http: string;
}

interface Running {
  /** Only the process knows them: arguments can change them, and another Firn may have a port. */
  nodes: Node[];
  stop(): Promise<void>;
}

const startTimeoutMs = 60_000;
const startPollMs = 10;
const portMin = 10_100; // fetch refuses some ports, of which 10080 is the highest
const portMax = 30_000;

/** Runs `firn up --temp`. It needs a block of ports, which nobody can reserve, so it tries some. */
export async function firnUp(binary: string, flags: readonly string[]): Promise<Running> {
  for (let tries = 1; ; tries++) {
    const ports = [`--port=${randomInt(portMin, portMax)}`, "--kurrentdb-port=0"];
    try {
      return await start(binary, ["up", "--temp", ...ports, ...flags, "--output=json"]);
    } catch (error) {
      if (tries === 10 || !/in use|only one usage/i.test(String(error))) throw error;
    }
  }
}

async function start(binary: string, args: string[]): Promise<Running> {
  // One file keeps the order of both outputs, so the addresses are complete when it is ready.
  const directory = await mkdtemp(join(tmpdir(), "firn-log-"));
  const path = join(directory, "log");
  const log = await open(path, "a");
  // If the test is killed, the pipe closes and the server stops.
  const env = { ...environment(), FIRN_UP_STOP_ON_EOF: "1" };
  const child = spawn(binary, args, { stdio: ["pipe", log.fd, log.fd], env });
  let cause: Error | undefined;
  child.once("error", (error) => {
    cause = error;
  });
  const kill = () => void child.kill();
  process.once("exit", kill);
  const closed = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async () => {
    process.off("exit", kill);
    kill();
    await closed;
    await rm(directory, { recursive: true, force: true });
  };

  const timer = setTimeout(kill, startTimeoutMs);
  try {
    for (;;) {
      const hasEnded = child.exitCode !== null || child.signalCode !== null;
      const output = await readFile(path, "utf8");
      if (cause) {
        const advice = "install Firn and put it in the PATH, or set FIRN_BIN";
        throw new Error(`cannot run ${JSON.stringify(binary)}; ${advice}`, { cause });
      }
      if (hasEnded) throw new Error(`firn up ended before it was ready:\n${output}`);
      if (/^ready[;,]/m.test(output)) return { nodes: nodesIn(output), stop };
      await pause(startPollMs);
    }
  } catch (error) {
    await stop();
    throw error;
  } finally {
    clearTimeout(timer);
    await log.close();
  }
}

function nodesIn(output: string): Node[] {
  const lines = output.split("\n").filter((line) => line.startsWith("{"));
  const nodes = lines.map((line) => JSON.parse(line) as Node).filter((node) => node.http);
  if (nodes.length === 0) throw new Error(`firn up has printed no addresses:\n${output}`);
  return nodes;
}

/** Runs another command of firn to its end. */
export async function run(binary: string, args: readonly string[]): Promise<void> {
  await promisify(execFile)(binary, args, { env: environment() });
}

/** The environment's addresses, tokens and certificates are another store's. */
function environment() {
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("FIRN_"));
  return Object.fromEntries(own);
}

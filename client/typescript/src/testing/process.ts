import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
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
const stopTimeoutMs = 30_000;
const startPollMs = 10;

/** Runs `firn up --temp` on free ports. */
export async function firnUp(binary: string, flags: readonly string[]): Promise<Running> {
  const given = new Set(flags.map((flag) => flag.split("=")[0]));
  const defaults = ["--nodes=1", "--port=0", "--kurrentdb-port=0"];
  const missing = defaults.filter((flag) => !given.has(flag.split("=")[0]));
  const args = ["up", "--temp", ...missing, ...flags, "--output=json"];
  // One file keeps the order of both outputs, so the addresses are complete when it is ready.
  const path = join(tmpdir(), `firn-log-${randomUUID()}`);
  const log = await open(path, "ax+", 0o600);
  await rm(path); // so that it does not outlast a test that is killed
  // If the test is killed, the pipe closes and the server stops.
  const env = { ...environment(), FIRN_UP_STOP_ON_EOF: "1" };
  const child = spawn(binary, args, { stdio: ["pipe", log.fd, log.fd], env });
  let cause: Error | undefined;
  child.once("error", (error) => {
    cause = error;
  });
  const closed = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async () => {
    child.stdin?.destroy();
    const overdue = setTimeout(() => child.kill("SIGKILL"), stopTimeoutMs);
    await closed;
    clearTimeout(overdue);
  };

  const timer = setTimeout(stop, startTimeoutMs);
  try {
    for (;;) {
      const hasEnded = child.exitCode !== null || child.signalCode !== null;
      const output = await textOf(log);
      if (cause) {
        const advice =
          "install @firndb/cli from a Firn release, put firn in the PATH, or set FIRN_BIN";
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

async function textOf(file: FileHandle): Promise<string> {
  const { size } = await file.stat();
  const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, 0);
  return buffer.toString("utf8", 0, bytesRead);
}

function nodesIn(output: string): Node[] {
  const lines = output.split("\n").filter((line) => line.startsWith("{"));
  const nodes = lines.map((line) => JSON.parse(line) as Node).filter((node) => node.http);
  if (nodes.length === 0) throw new Error(`firn up has printed no addresses:\n${output}`);
  return nodes;
}

/** Runs another command of firn to its end. */
export async function run(binary: string, args: readonly string[]): Promise<void> {
  await promisify(execFile)(binary, args, { env: environment(), maxBuffer: Infinity });
}

/** The environment's addresses, tokens and certificates are another store's. */
function environment() {
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("FIRN_"));
  return Object.fromEntries(own);
}

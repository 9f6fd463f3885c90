import { checked, flag, type Known, number, object, text, texts } from "../arguments.js";
import type { Events } from "../events.js";
import { Firn } from "../firn.js";
import type { EventShape } from "../types.js";
import { findBinary } from "./binary.js";
import { type TestControls, testControls } from "./controls.js";
import { directFetch } from "./direct-fetch.js";
import { firnUp, run } from "./process.js";

export interface StartOptions<E extends EventShape = EventShape> {
  /** The default is FIRN_BIN, or else the installed server package, or else `firn` in the PATH. */
  binary?: string;
  /** The default is 1. */
  nodes?: number;
  /** Enables `advance` and `now`. */
  testClock?: boolean;
  /** More flags for `firn up`. */
  args?: readonly string[];
  /** A directory for `firn apply`. */
  definitions?: string;
  /** For the client. */
  events?: Events<E>;
}

export interface TestFirn<E extends EventShape = EventShape> extends TestControls {
  /** It talks to no other cluster. */
  firn: Firn<E>;
  addresses: string[];
  /** For `--addr` of the firn command. */
  addr: string;
  /** Ends the store and removes its data. */
  stop(): Promise<void>;
}

const known: Known<StartOptions> = {
  ...{ binary: text, nodes: number, testClock: flag },
  ...{ args: texts, definitions: text, events: object },
};

/** Starts a throw-away store without events on free loopback ports. */
export async function startFirn<E extends EventShape = EventShape>(
  options: StartOptions<E> = {},
): Promise<TestFirn<E>> {
  checked("startFirn", options, known);
  const { binary = findBinary(), args = [], definitions, events } = options;
  const clock = options.testClock ? ["--test-clock"] : [];
  const count = options.nodes === undefined ? [] : [`--nodes=${options.nodes}`];
  const { nodes, stop } = await firnUp(binary, [...count, ...clock, ...args]);
  try {
    const addresses = nodes.map((node) => `http://${node.http}`);
    const addr = nodes.map((node) => node.address).join(",");
    const clusterId = await clusterIdAt(`${addresses[0]}/v1/cluster`);
    if (definitions !== undefined) {
      const flags = [`--addr=${addr}`, `--cluster-id=${clusterId}`, "--yes"];
      await run(binary, ["apply", ...flags, "--", definitions]);
    }
    const own = { clusterId, fetch: directFetch }; // with a fetch, FIRN_TOKEN is not used
    const firn = new Firn(addresses, { ...own, events });
    return { firn, addresses, addr, stop, ...testControls(addresses, own) };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function clusterIdAt(url: string): Promise<string> {
  const response = await directFetch(url);
  if (!response.ok) throw new Error(`firn up refuses ${url}: ${await response.text()}`);
  return ((await response.json()) as { id: string }).id;
}

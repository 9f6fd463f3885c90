// Keeps a client with its cluster, although another one may take over an address.
//
// A connection can be opened again at any time, to another process on the same port. So a request
// names its cluster in a parameter, which the node checks before it does anything.

import { environmentVariable } from "./environment.js";
import { type FirnError, InvalidError, UnavailableError } from "./errors.js";
import { mostFrequent } from "./lineage.js";
import type { FirnWarning } from "./warnings.js";

export const clusterHeader = "Firn-Cluster-Id";
export const clusterParam = "cluster-id";
export const historyHeader = "Firn-History-Id";

/** The only cluster and history that may answer a request. */
export interface Store {
  cluster?: string | undefined;
  history?: string | undefined;
}

export interface Members {
  id: string;
  history: string;
  access?: string;
  version?: number;
  nodes: { id: string; http: string }[];
}

/** What an address says about itself. The status is 0 if it does not answer. */
export interface Shown {
  status: number;
  id?: string;
  history?: string;
  members?: Members;
  /** Why the request has failed. */
  error?: FirnError;
}

/** Asks one node for `/v1/cluster`, and may name a store to it. */
export type Probe = (address: string, withToken: boolean, store?: Store) => Promise<Shown>;

const hidden = "other"; // the header of another cluster's node that does not know the caller
const zero = "00000000-0000-0000-0000-000000000000";

/** A node that does not know its cluster yet shows zeros. */
export function knownId(text: unknown): string | undefined {
  return typeof text === "string" && text !== "" && text !== zero ? text : undefined;
}

/** Returns the id that the program or else FIRN_CLUSTER_ID gives. */
export function expectedId(given: string | null | undefined): string | undefined {
  if (given === null) return undefined;
  const text = given ?? (environmentVariable("FIRN_CLUSTER_ID") || undefined);
  if (text === undefined) return undefined;
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text) || text === zero) {
    const name = given === undefined ? "FIRN_CLUSTER_ID" : "clusterId";
    const advice = "pass the UUID that firn status shows";
    throw new InvalidError(`${name}: ${JSON.stringify(text)} is not a cluster id; ${advice}`);
  }
  return text.toLowerCase();
}

export class Cluster {
  id: string | undefined;
  readonly #given: string[];
  readonly #warn: (warning: FirnWarning) => void;
  /** The addresses that last showed another cluster. */
  readonly #others = new Map<string, string>();

  constructor(
    given: readonly string[],
    expected: string | undefined,
    warn: (warning: FirnWarning) => void,
  ) {
    this.id = expected;
    this.#given = [...new Set(given)];
    this.#warn = warn;
  }

  /** Returns an error if an address shows another cluster. A client without one takes this. */
  admit(address: string, id: string): UnavailableError | undefined {
    if (id !== hidden) this.id ??= id;
    if (id === this.id) {
      this.#others.delete(address);
      return undefined;
    }
    const other = id === hidden ? "another cluster" : `another cluster (${id})`;
    const reason = `it belongs to ${other}, not to cluster ${this.id}; correct the address, or to use that cluster, restart the program with its id or with none`;
    const isNews = this.#others.get(address) !== id && this.#given.includes(address);
    this.#others.set(address, id);
    const message = `${address} is not used: ${reason}`;
    if (isNews) this.#warn({ kind: "unused_address", message });
    return new UnavailableError(reason);
  }

  /**
   * Without a cluster, takes the one that most addresses show, or among equals the earliest.
   * Otherwise one stray node at the first address would get all requests of a new client.
   */
  choose(answers: ReadonlyMap<string, Shown>): void {
    this.id ??= mostFrequent([...answers.values()].map(({ id }) => id));
    for (const [address, { id }] of answers) if (id) this.admit(address, id);
  }
}

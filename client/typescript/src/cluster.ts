// Keeps a client with its cluster, although another one may take over an address.
//
// A connection can be opened again at any time, to another process on the same port. So a request
// names its cluster in a parameter, which the node checks before it does anything.

import { type FirnError, InvalidError, UnavailableError } from "./errors.js";
import type { FirnWarning } from "./warnings.js";

export const clusterHeader = "Firn-Cluster-Id";
export const clusterParam = "cluster-id";

export interface Members {
  id: string;
  history: string;
  access?: string;
  version?: number;
  nodes: { id: string; http: string; version: string }[];
}

/** What an address says about itself. The status is 0 if it does not answer. */
export interface Shown {
  status: number;
  id?: string;
  members?: Members;
  /** Why the request has failed. */
  error?: FirnError;
}

/** Asks one node for `/v1/cluster`, and may name a cluster to it. */
export type Probe = (address: string, withToken: boolean, clusterId?: string) => Promise<Shown>;

/** The address leads to another cluster. */
export class OtherCluster extends UnavailableError {
  override name = "UnavailableError";
}

const hidden = "other"; // the header of another cluster's node that does not know the caller
const zero = "00000000-0000-0000-0000-000000000000";
const graceMs = 500; // for the other addresses, once one has answered

/** A node that does not know its cluster yet shows zeros. */
export function knownId(text: unknown): string | undefined {
  return typeof text === "string" && text !== "" && text !== zero ? text : undefined;
}

/** Returns the id that the program or else FIRN_CLUSTER_ID gives. */
export function expectedId(given: string | null | undefined): string | undefined {
  if (given === null) return undefined;
  const text = given ?? (globalThis.process?.env?.FIRN_CLUSTER_ID || undefined);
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
  readonly #expected: boolean;
  readonly #warn: (warning: FirnWarning) => void;
  /** The addresses that last showed another cluster. */
  readonly #others = new Map<string, string>();
  #chosen: boolean;
  #choosing: { probe: Probe; refused: Promise<boolean> } | undefined;

  constructor(
    given: readonly string[],
    expected: string | undefined,
    warn: (warning: FirnWarning) => void,
  ) {
    this.id = expected;
    this.#given = [...new Set(given)];
    this.#expected = expected !== undefined;
    this.#warn = warn;
    this.#chosen = this.#given.length === 1;
  }

  /** Returns an error if an address shows another cluster. A client without one takes this. */
  admit(address: string, id: string): OtherCluster | undefined {
    if (id !== hidden) this.id ??= id;
    if (id === this.id) {
      this.#others.delete(address);
      return undefined;
    }
    const reason = `it belongs to ${other(id)}, not to cluster ${this.id}`;
    const isNews = this.#others.get(address) !== id && this.#given.includes(address);
    this.#others.set(address, id);
    const message = `${address} is not used: ${reason}; check the address`;
    if (isNews) this.#warn({ kind: "other_cluster", message });
    return new OtherCluster(reason);
  }

  /**
   * Takes the cluster that most addresses show, or among equals the earliest. Otherwise one stray
   * node at the first address would get all requests of a new client.
   */
  choose(probe: Probe): Promise<void> | undefined {
    if (this.id !== undefined || this.#chosen) return undefined;
    this.#choosing ??= {
      probe,
      refused: this.#vote(probe).finally(() => {
        this.#choosing = undefined;
      }),
    };
    const isOwn = this.#choosing.probe === probe;
    return this.#choosing.refused.then((refused) =>
      refused && !isOwn ? this.choose(probe) : undefined,
    );
  }

  /** Returns whether a node has refused the token. Another user's may still be accepted. */
  async #vote(probe: Probe): Promise<boolean> {
    const shown: (Shown | undefined)[] = this.#given.map(() => undefined);
    const ids = () => shown.map((answer) => answer?.id);
    let timer: ReturnType<typeof setTimeout> | undefined;
    let over = false;
    await new Promise<void>((resolve) => {
      const asked = this.#given.map(async (address, i) => {
        const answer = await probe(address, true);
        if (over) return;
        shown[i] = answer;
        if (answer.status !== 0) timer ??= setTimeout(resolve, graceMs);
        if (answer.id && 2 * count(ids(), answer.id) > shown.length) resolve();
      });
      void Promise.all(asked).then(() => resolve());
    });
    over = true;
    clearTimeout(timer);
    this.id ??= mostFrequent(ids());
    this.#chosen = shown.some((a) => a && a.status > 0 && a.status < 500 && a.status !== 401);
    for (const [i, address] of this.#given.entries()) {
      const answer = shown[i];
      if (answer?.id) this.admit(address, answer.id);
    }
    return shown.some((answer) => answer?.status === 401);
  }

  /**
   * Moves to another cluster if every given address shows one, and no member may be ours. All are
   * asked again, since what they showed earlier may be outdated. One that is down shows nothing.
   */
  async followIfReplaced(probe: Probe, learned: readonly string[]): Promise<boolean> {
    const own = this.id;
    if (this.#expected || !this.#given.every((address) => this.#others.has(address))) return false;
    const shown = await Promise.all(
      this.#given.map(async (address) => {
        const answer = await probe(address, true);
        return (answer.status === 401 ? await probe(address, true, own) : answer).id;
      }),
    );
    if (shown.some((id) => id === undefined || id === own)) return false;
    const successor = mostFrequent(shown.filter((id) => id !== hidden));
    const members = learned.filter((address) => !this.#given.includes(address));
    const doubts = await Promise.all(members.map((m) => this.#mayBeOwn(probe, m, successor)));
    if (doubts.includes(true) || this.id !== own) return false;
    this.id = successor;
    this.#others.clear();
    const message = `all addresses lead to ${other(successor)}, and none to cluster ${own}, so the client has switched clusters; set clusterId to prevent this`;
    this.#warn({ kind: "other_cluster", message });
    return true;
  }

  /** A learned address gets no token here. A store with users then only confirms an id. */
  async #mayBeOwn(probe: Probe, address: string, successor: string | undefined): Promise<boolean> {
    const { status, id } = await probe(address, false);
    if (status !== 401) return id !== undefined && id === this.id;
    if (successor === undefined) return true;
    return (await probe(address, false, successor)).id !== successor;
  }
}

function count(ids: (string | undefined)[], id: string | undefined): number {
  return id === undefined ? 0 : ids.filter((each) => each === id).length;
}

function mostFrequent(ids: (string | undefined)[]): string | undefined {
  return ids.reduce((best, id) => (count(ids, id) > count(ids, best) ? id : best), undefined);
}

function other(id: string | undefined): string {
  return id === undefined || id === hidden ? "another cluster" : `another cluster (${id})`;
}

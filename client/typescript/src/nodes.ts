import { Cluster, type Members, OtherCluster, type Probe } from "./cluster.js";
import { type FirnError, InvalidError } from "./errors.js";
import type { FirnWarning } from "./warnings.js";

const local = [7420, 7421, 7422].map((port) => `http://127.0.0.1:${port}`);
const refreshMs = 5000;

/**
 * The addresses that were given and learned, and the one in use. Several users can share them, so
 * each call brings the probe that has its user's token.
 */
export class Nodes {
  readonly cluster: Cluster;
  readonly #given: string[];
  #learned: string[] = [];
  #members: Members | undefined;
  #learning: Promise<void> | undefined;
  #learnedAt = Number.NEGATIVE_INFINITY;
  #current: string;
  #leaving: { probe: Probe; address: string; done: Promise<void> } | undefined;

  constructor(
    addresses: string | readonly string[] | undefined,
    clusterId: string | undefined,
    warn: (warning: FirnWarning) => void,
  ) {
    const given = addresses ?? (globalThis.process?.env?.FIRN_URL || local);
    this.#given = (typeof given === "string" ? given.split(",") : given).map(normalize);
    const [first] = this.#given;
    if (first === undefined) throw new InvalidError("there are no addresses; pass at least one");
    this.#current = first;
    this.cluster = new Cluster(this.#given, clusterId, warn);
  }

  get current(): string {
    return this.#current;
  }

  get all(): string[] {
    return [...new Set([...this.#given, ...this.#learned])];
  }

  /** False while that is unknown. */
  get hasNoUsers(): boolean {
    return this.#members?.access === "open";
  }

  /** Notes that a node has answered, and now and then asks it for the members. */
  answered(probe: Probe, address: string): void {
    if (performance.now() - this.#learnedAt < refreshMs) return;
    this.#learnedAt = performance.now();
    this.#learning = this.#learn(probe, address);
  }

  /** Is pending while the client is finding out which cluster is its own. */
  identifying(probe: Probe): Promise<void> | undefined {
    if (this.cluster.id !== undefined) return undefined;
    return this.cluster.choose(probe) ?? this.#learning;
  }

  /** Moves on to the next node, unless another call has done so. */
  failed(probe: Probe, address: string, error?: FirnError): Promise<void> {
    if (error instanceof OtherCluster) return this.#leave(probe, address, true);
    // The appends of a shared request fail together, and must not each probe the other nodes.
    const leaving = this.#leaving;
    if (leaving?.probe === probe && leaving.address === address) return leaving.done;
    const done = this.#leave(probe, address, false).finally(() => {
      if (this.#leaving?.done === done) this.#leaving = undefined;
    });
    this.#leaving = { probe, address, done };
    return done;
  }

  async #leave(probe: Probe, address: string, isOtherCluster: boolean): Promise<void> {
    await this.#learning;
    if (isOtherCluster && (await this.cluster.followIfReplaced(probe, this.#learned))) {
      this.#learned = [];
      this.#members = undefined;
      this.#learnedAt = Number.NEGATIVE_INFINITY;
      this.#current = this.#given[0] ?? address;
      return;
    }
    const all = this.all;
    const start = all.indexOf(address) + 1;
    for (const next of [...all.slice(start), ...all.slice(0, start)]) {
      if (this.#current !== address) return;
      if (await this.trusts(probe, next)) {
        this.#current = next;
        return;
      }
    }
  }

  /** A learned address may belong to another cluster by now, which must not get the token. */
  async trusts(probe: Probe, address: string): Promise<boolean> {
    if (this.#given.includes(address)) return true;
    let answer = await probe(address, false);
    // A store with users does not tell strangers its id. Then only a certificate can vouch for it.
    if (answer.status === 401 && address.startsWith("https:")) answer = await probe(address, true);
    if (answer.id === undefined || answer.id !== this.cluster.id) return false;
    return answer.members !== undefined && answer.members.history === this.#members?.history;
  }

  async #learn(probe: Probe, address: string): Promise<void> {
    const { id, checks, members } = await probe(address, true);
    if (id === undefined || members === undefined || this.cluster.admit(address, id, checks)) {
      this.#learnedAt = Number.NEGATIVE_INFINITY;
      return;
    }
    this.#members = members;
    const scheme = this.#given.some((given) => given.startsWith("https:")) ? "https" : "http";
    this.#learned = members.nodes.filter((n) => n.http).map((n) => `${scheme}://${n.http}`);
  }
}

function normalize(address: string): string {
  const text = address.trim().replace(/\/+$/, "");
  if (!/^https?:\/\/[^/?#@\s]+(\/[^?#]*)?$/.test(text)) {
    const shown = JSON.stringify(address.replace(/\/\/.*@/, "//…@"));
    throw new InvalidError(
      `the address ${shown} is not valid; write it like http://127.0.0.1:7420`,
    );
  }
  return text;
}

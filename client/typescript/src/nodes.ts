import { InvalidError } from "./errors.js";

export interface Cluster {
  id: string;
  history: string;
  nodes: { http: string }[];
}

/** Asks one node for `/v1/cluster`. Without an answer, it returns the HTTP status or 0. */
export type Probe = (address: string, withToken: boolean) => Promise<Cluster | number>;

const local = [7420, 7421, 7422].map((port) => `http://127.0.0.1:${port}`);
const refreshMs = 5000;

/** The addresses that were given and learned, and the one in use. */
export class Nodes {
  readonly #given: string[];
  readonly #probe: Probe;
  #learned: string[] = [];
  #cluster: Cluster | undefined;
  #learning: Promise<void> | undefined;
  #learnedAt = Number.NEGATIVE_INFINITY;
  #current: string;

  constructor(addresses: string | readonly string[] | undefined, probe: Probe) {
    const given = addresses ?? (globalThis.process?.env?.FIRN_URL || local);
    this.#given = (typeof given === "string" ? given.split(",") : given).map(normalize);
    const [first] = this.#given;
    if (first === undefined) throw new InvalidError("there are no addresses; give at least one");
    this.#current = first;
    this.#probe = probe;
  }

  get current(): string {
    return this.#current;
  }

  get all(): string[] {
    return [...new Set([...this.#given, ...this.#learned])];
  }

  /** Notes that a node has answered, and now and then asks it for the members. */
  answered(address: string): void {
    if (performance.now() - this.#learnedAt < refreshMs) return;
    this.#learnedAt = performance.now();
    this.#learning = this.#learn(address);
  }

  /** Moves on to the next node, unless another call has done so. */
  async failed(address: string): Promise<void> {
    await this.#learning;
    const all = this.all;
    const start = all.indexOf(address) + 1;
    for (const next of [...all.slice(start), ...all.slice(0, start)]) {
      if (this.#current !== address) return;
      if (await this.trusts(next)) {
        this.#current = next;
        return;
      }
    }
  }

  /** A learned address may belong to another cluster by now, which must not get the token. */
  async trusts(address: string): Promise<boolean> {
    if (this.#given.includes(address)) return true;
    let answer = await this.#probe(address, false);
    // A store with users does not tell strangers its id. Then only a certificate can vouch for it.
    if (answer === 401 && address.startsWith("https:")) answer = await this.#probe(address, true);
    if (typeof answer === "number") return false;
    return answer.id === this.#cluster?.id && answer.history === this.#cluster.history;
  }

  async #learn(address: string): Promise<void> {
    const cluster = await this.#probe(address, true);
    if (typeof cluster === "number") {
      this.#learnedAt = Number.NEGATIVE_INFINITY;
      return;
    }
    if (!this.#given.includes(address) && cluster.id !== this.#cluster?.id) return;
    this.#cluster = cluster;
    const scheme = this.#given.some((given) => given.startsWith("https:")) ? "https" : "http";
    this.#learned = cluster.nodes.filter((n) => n.http).map((n) => `${scheme}://${n.http}`);
  }
}

function normalize(address: string): string {
  const text = address.trim().replace(/\/+$/, "");
  if (!/^https?:\/\/[^/?#@\s]+(\/[^?#]*)?$/.test(text)) {
    const shown = JSON.stringify(address.replace(/\/\/.*@/, "//…@"));
    throw new InvalidError(`the address ${shown}; write it like http://127.0.0.1:7420`);
  }
  return text;
}

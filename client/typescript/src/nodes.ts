import { callsShareWork } from "#runtime";
import { Cluster, knownId, type Members, type Probe, type Shown, type Store } from "./cluster.js";
import { environmentVariable } from "./environment.js";
import { type FirnError, InvalidError, isKind, UnavailableError } from "./errors.js";
import { Surveys } from "./survey.js";
import { versionError, versionUnchecked } from "./version.js";
import type { FirnWarning } from "./warnings.js";

const local = [7420, 7421, 7422].map((port) => `http://127.0.0.1:${port}`);
const refreshMs = 5000;

/**
 * The addresses that were given and learned, and the one in use. Several users can share them, so
 * each call brings the probe that has its user's token.
 */
export class Nodes {
  readonly cluster: Cluster;
  readonly surveys: Surveys;
  readonly #given: string[];
  readonly #warn: (warning: FirnWarning) => void;
  /** The addresses that have passed `check`. */
  readonly #checked = new Set<string>();
  readonly #checking = new SharedTask();
  #hasWarned = false;
  #learned: string[] = [];
  #members: Members | undefined;
  #learning: Promise<void> | undefined;
  #learnedAt = Number.NEGATIVE_INFINITY;
  #current: string;
  readonly #leaving = new SharedTask();

  constructor(
    addresses: string | readonly string[] | undefined,
    clusterId: string | undefined,
    warn: (warning: FirnWarning) => void,
  ) {
    const given = addresses ?? (environmentVariable("FIRN_URL") || local);
    this.#given = (typeof given === "string" ? given.split(",") : given).map(normalize);
    const [first] = this.#given;
    if (first === undefined) throw new InvalidError("there are no addresses; pass at least one");
    this.#current = first;
    this.#warn = warn;
    this.cluster = new Cluster(this.#given, clusterId, warn);
    this.surveys = new Surveys(this, warn);
  }

  get store(): Store {
    return { cluster: this.cluster.id, history: this.surveys.lineage.own };
  }

  get current(): string {
    return this.#current;
  }

  get all(): string[] {
    return [...new Set([...this.#given, ...this.#learned])];
  }

  get given(): readonly string[] {
    return this.#given;
  }

  /** False while that is unknown. */
  get hasNoUsers(): boolean {
    return this.#members?.access === "open";
  }

  /** Before an address gets its first request, makes sure of its cluster and its version. */
  check(probe: Probe, address: string): Promise<void> | undefined {
    if (this.#checked.has(address)) return undefined;
    return this.#checking.join(probe, address, () => this.#check(probe, address));
  }

  async #check(probe: Probe, address: string): Promise<void> {
    const shown = await probe(address, true);
    const { status, error } = shown;
    const refusal = this.#admit(address, shown);
    if (refusal) throw refusal;
    if (error?.retry === "same-ids" && status === 0) {
      throw new UnavailableError(error.message, { cause: error.cause }); // the call was not sent
    }
    if (error && (status === 0 || error.retry === "safe")) throw error;
    // The request itself will tell, and the next one asks again.
    if (error && (error.retry !== "no" || isKind(error, "unauthenticated"))) return;
    this.#checked.add(address);
    if (error && !this.#hasWarned) {
      this.#hasWarned = true;
      this.#warn(versionUnchecked(address));
    }
  }

  /** Notes that a node has answered, and now and then asks it for the members. */
  answered(probe: Probe, address: string): void {
    if (performance.now() - this.#learnedAt < refreshMs) return;
    this.#learnedAt = performance.now();
    const learning = this.#learn(probe, address);
    if (callsShareWork) this.#learning = learning;
  }

  /** Is pending while the client is finding out which cluster and history are its own. */
  identifying(probe: Probe): Promise<void> | undefined {
    const learning = this.cluster.id === undefined ? this.#learning : undefined;
    return this.surveys.runIfDue(probe) ?? learning;
  }

  /** Forgets the nodes of the history that the client has left. */
  moveTo(address: string): void {
    this.#learned = [];
    this.#checked.clear();
    this.#members = undefined;
    this.#learnedAt = Number.NEGATIVE_INFINITY;
    this.#current = address;
  }

  /** Moves on to the next node, unless another call has done so. */
  failed(probe: Probe, address: string, error?: FirnError): Promise<void> {
    // A restored node may answer there next.
    if (!error || error.kind === "unavailable" || error.retry === "same-ids")
      this.#checked.delete(address);
    // The appends of a shared request fail together, and must not each probe the other nodes.
    return this.#leaving.join(probe, address, () => this.#leave(probe, address));
  }

  async #leave(probe: Probe, address: string): Promise<void> {
    await this.#learning;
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
    const shown = await probe(address, true);
    const refusal = this.#admit(address, shown);
    if (refusal) this.#checked.delete(address);
    if (refusal || !shown.members) this.#learnedAt = Number.NEGATIVE_INFINITY;
  }

  /** Learns the members that a node shows. Returns an error if the node must not be used. */
  #admit(address: string, { id, members }: Shown): FirnError | undefined {
    const other = id === undefined ? undefined : this.cluster.admit(address, id);
    if (other || !members) return other;
    if (id !== undefined) {
      const history = knownId(members.history);
      const otherHistory = history && this.surveys.admit(address, history);
      if (otherHistory) return otherHistory;
      this.#members = members;
      this.#learnedAt = performance.now();
      const scheme = this.#given.some((given) => given.startsWith("https:")) ? "https" : "http";
      this.#learned = members.nodes.filter((n) => n.http).map((n) => `${scheme}://${n.http}`);
    } else if (members.id !== undefined && this.cluster.id !== undefined) {
      return new UnavailableError("the node has not joined a cluster yet");
    }
    return versionError(members.version);
  }
}

/** Lets concurrent calls with the same user and address wait for one task. */
class SharedTask {
  #running: { probe: Probe; address: string; done: Promise<void> } | undefined;

  join(probe: Probe, address: string, start: () => Promise<void>): Promise<void> {
    const running = this.#running;
    if (running?.probe === probe && running.address === address) return running.done;
    const done = start().finally(() => {
      if (this.#running?.done === done) this.#running = undefined;
    });
    if (callsShareWork) this.#running = { probe, address, done };
    return done;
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

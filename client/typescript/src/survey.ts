// Asks all given addresses for their cluster and its history: at first, and then every few seconds.
//
// Calls start the surveys, so an idle client makes none. A call waits long only if the choice may change.

import { callsShareWork } from "#runtime";
import type { Cluster, Probe, Shown } from "./cluster.js";
import { UnavailableError } from "./errors.js";
import { Lineage } from "./lineage.js";
import { waitAtMost } from "./time.js";
import type { FirnWarning } from "./warnings.js";

const intervalMs = 5000;
const firstGraceMs = 500; // for the other addresses, once one has answered
const graceMs = 100; // in later surveys

/** What a survey needs from the nodes. */
export interface Surveyed {
  readonly cluster: Cluster;
  readonly given: readonly string[];
  readonly all: readonly string[];
  readonly current: string;
  /** Is told of an address of the history that the client has chosen anew. */
  moveTo(address: string): void;
}

export class Surveys {
  readonly lineage = new Lineage();
  readonly #nodes: Surveyed;
  readonly #given: string[];
  readonly #warn: (warning: FirnWarning) => void;
  /** The addresses whose last answer took longer than the grace. */
  readonly #slow = new Set<string>();
  #askedAt = Number.NEGATIVE_INFINITY;
  /** A given address has shown news since the last decision. */
  #doubt = false;
  /** One has shown another history. */
  #mismatch = false;
  #running: { probe: Probe; done: Promise<void> } | undefined;

  constructor(nodes: Surveyed, warn: (warning: FirnWarning) => void) {
    this.#nodes = nodes;
    this.#given = [...new Set(nodes.given)];
    this.#warn = warn;
  }

  /** Returns an error if an address shows another history. A client without one takes this. */
  admit(address: string, history: string): UnavailableError | undefined {
    if (this.lineage.own === undefined) this.lineage.decide([], new Map([[address, history]]));
    if (history === this.lineage.own) return undefined;
    if (this.#given.includes(address)) {
      this.#mismatch = true;
      this.#doubt ||= this.lineage.isNews(history);
    }
    return new UnavailableError(this.lineage.refusal(history));
  }

  /** A node of the cluster has refused a request for the client's history. */
  noteRefusal(address: string): void {
    this.#doubt ||= this.#given.includes(address);
  }

  /**
   * Is pending while a call must wait. A client that uses its only address makes no survey, while
   * that shows its history.
   */
  runIfDue(probe: Probe): Promise<void> | undefined {
    const hasOthers = this.#given.length > 1 || this.#given[0] !== this.#nodes.current;
    const isNeeded = hasOthers || this.#mismatch || this.lineage.conflict;
    const isDue = isNeeded && performance.now() - this.#askedAt >= intervalMs;
    if (!isDue && !this.#doubt) return undefined;
    if (!callsShareWork) return this.#run(probe);
    this.#running ??= {
      probe,
      done: this.#run(probe).finally(() => {
        this.#running = undefined;
      }),
    };
    const { probe: used, done } = this.#running;
    // The nodes may have refused another user's token.
    return used === probe ? done : done.then(() => this.runIfDue(probe));
  }

  async #run(probe: Probe): Promise<void> {
    const { lineage } = this;
    const isFirst = lineage.own === undefined;
    const { cluster } = this.#nodes;
    const wasUnknown = cluster.id === undefined;
    const answers = await (isFirst ? this.#askFirst(probe) : this.#askAgain(probe));
    this.#doubt = this.#mismatch = false;
    cluster.choose(answers);
    const isRefused = [...answers.values()].some(({ status }) => status === 401);
    if (wasUnknown && cluster.id && isRefused) return this.#run(probe); // now it can name the cluster
    const shown = this.#histories(answers);
    const { own } = lineage;
    if (own && shown.size > 0 && ![...shown.values()].includes(own)) {
      this.#doubt = true;
      for (const member of await this.#findOwn(probe, own)) shown.set(member, own);
      this.#doubt = false;
    }
    const message = lineage.decide(this.#given, shown);
    if (!isFirst || [...answers.values()].some(isAccepted)) this.#askedAt = performance.now();
    const usable = [...shown.keys()].find((address) => shown.get(address) === lineage.own);
    if (usable && lineage.own !== own) this.#nodes.moveTo(usable);
    if (message) this.#warn({ kind: "other_history", message });
  }

  async #askFirst(probe: Probe): Promise<Map<string, Shown>> {
    const { asked, all, answers } = this.#ask(probe);
    const answered = asked.map(async (each) => ((await each).status === 0 ? all : undefined));
    await Promise.race(answered);
    await waitAtMost(all, firstGraceMs);
    const histories = [...answers().values()].flatMap((answer) => answer.history ?? []);
    if (new Set(histories).size > 1) await all;
    return answers();
  }

  async #askAgain(probe: Probe): Promise<Map<string, Shown>> {
    const slow = this.#given.map((address) => this.#slow.has(address));
    const { asked, all, answers } = this.#ask(probe);
    const prompt = Promise.all(asked.filter((_, i) => !slow[i])).then(() => {});
    await waitAtMost(prompt, graceMs);
    const shown = this.#histories(answers());
    const isContested = this.#mismatch || this.lineage.conflict;
    const needsAll = shown.size > 0 ? !this.lineage.isSettled(shown) : isContested;
    if (this.#doubt || needsAll) await all;
    return answers();
  }

  /** `answers` gives those that have come, in the order of the addresses. */
  #ask(probe: Probe) {
    const got: (Shown | undefined)[] = [];
    const began = performance.now();
    const asked = this.#given.map(async (address, i) => {
      this.#slow.add(address);
      let answer = await probe(address, true);
      // A restored node may not know the token. It shows its history to those who name its cluster.
      const cluster = this.#nodes.cluster.id;
      if (answer.status === 401 && cluster) answer = await probe(address, false, { cluster });
      if (performance.now() - began < graceMs) this.#slow.delete(address);
      got[i] = answer;
      const history = answer.id === this.#nodes.cluster.id ? answer.history : undefined;
      // It may come too late for its survey.
      if (history && this.lineage.own) this.#doubt ||= this.lineage.isNews(history);
      return answer;
    });
    const answers = () =>
      new Map(this.#given.flatMap((address, i) => (got[i] ? [[address, got[i]] as const] : [])));
    return { asked, all: Promise.all(asked).then(() => {}), answers };
  }

  #histories(answers: Map<string, Shown>): Map<string, string> {
    const shown = new Map<string, string>();
    for (const [address, { id, history }] of answers) {
      if (history && id === this.#nodes.cluster.id) shown.set(address, history);
    }
    return shown;
  }

  /**
   * Asks the members before the client leaves its history. A learned address gets no token here. A
   * store with users then only confirms the ids that are named.
   */
  async #findOwn(probe: Probe, own: string): Promise<string[]> {
    const cluster = this.#nodes.cluster.id;
    const members = this.#nodes.all.filter((address) => !this.#given.includes(address));
    const hasOwn = await Promise.all(
      members.map(async (address) => {
        const answer = await probe(address, false, { cluster, history: own });
        return answer.id === cluster && answer.history === own;
      }),
    );
    return members.filter((_, i) => hasOwn[i]);
  }
}

/** Asking again would not tell more. */
function isAccepted({ status }: Shown): boolean {
  return status > 0 && status < 500 && status !== 401;
}

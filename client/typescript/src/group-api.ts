import { isKind } from "./errors.js";
import { millis, pause } from "./time.js";
import type { Transport } from "./transport.js";
import type { CallOptions } from "./types.js";
import { warnOnce } from "./warnings.js";
import { segment, type Wire } from "./wire.js";

export interface TakenDelivery {
  token: string;
  attempt: number;
  last_attempt: boolean;
  replay: boolean;
  event: Wire;
}

export interface Taken {
  deliveries: TakenDelivery[];
  lease_seconds: number;
}

export interface Answer {
  token: string;
  outcome: "ack" | "retry" | "not-now" | "park" | "release";
  reason?: string;
  delay?: string;
}

export interface GroupSettings {
  ordered: boolean;
}

// Aborting a take could lose deliveries until their lease ends, so a stop waits for it.
const takeWaitMs = 1000;
export const takeTimeoutMs = 3000;
const prefetchPauseMs = 60_000; // after a node has refused the parameter
const answerBytesMax = 512 * 1024;

/** The requests of a group's worker. */
export class GroupApi {
  readonly path: string;
  readonly #transport: Transport;
  readonly #stop: AbortSignal | undefined;
  #prefetchFrom = 0;

  constructor(transport: Transport, group: string, stop: AbortSignal | undefined) {
    this.#stop = stop;
    this.#transport = transport;
    this.path = `groups/${segment(group)}`;
  }

  async settings(options: CallOptions): Promise<GroupSettings> {
    const call = { path: this.path };
    return (await this.#transport.send<{ group: GroupSettings }>(call, options)).group;
  }

  /** Takes `limit` deliveries for free handlers, and up to `prefetch` more if the node can. */
  async take(limit: number, prefetch: number): Promise<Taken> {
    const call = { method: "POST", path: `${this.path}/take`, waitMs: takeWaitMs };
    const take = (params: Wire) =>
      this.#transport.send<Taken>({ ...call, params }, { timeout: takeTimeoutMs });
    if (prefetch > 0 && performance.now() >= this.#prefetchFrom) {
      try {
        return await take({ limit, prefetch });
      } catch (error) {
        if (!isKind(error, "invalid")) throw error;
        // For Firn 0.5: it refuses the parameter prefetch.
        this.#prefetchFrom = performance.now() + prefetchPauseMs;
      }
    }
    return take({ limit });
  }

  /** Returns the tokens that may still be started, or nothing if the node has not said. */
  async due(tokens: string[]): Promise<Set<string> | undefined> {
    const call = { method: "POST", path: `${this.path}/due`, body: { tokens } };
    try {
      const { due } = await this.#transport.send<Wire>(call, { timeout: takeTimeoutMs });
      return Array.isArray(due) ? new Set(due) : undefined;
    } catch {
      return undefined; // the answer that releases them will meet the same error, and report it
    }
  }

  /** Returns the new lease in milliseconds. */
  async extend(token: string, options: CallOptions): Promise<number> {
    const call = { method: "POST", path: `${this.path}/extend`, body: { tokens: [token] } };
    return 1000 * (await this.#transport.send<Taken>(call, options)).lease_seconds;
  }

  /** Returns the requests that it has sent: one, unless there are many long reasons or a "not-now". */
  answer(all: Answer[], leaseMs: number): Promise<unknown>[] {
    const later = all.filter(({ outcome }) => outcome === "not-now");
    const others = all.filter(({ outcome }) => outcome !== "not-now");
    return [
      ...inParts(others).map((answers) => this.#send(answers)),
      ...inParts(later).map((answers) => this.#notNow(answers, leaseMs)),
    ];
  }

  #send(answers: Answer[]): Promise<unknown> {
    return this.#transport.send(
      { method: "POST", path: `${this.path}/answer`, body: { answers } },
      {},
    );
  }

  async #notNow(answers: Answer[], leaseMs: number): Promise<unknown> {
    try {
      return await this.#send(answers);
    } catch (error) {
      if (!isKind(error, "invalid")) throw error;
    }
    // For Firn 0.5: it refuses the outcome not-now. To wait and release spends no attempt either.
    const message =
      "the node does not know NotNow, so handlers wait with such events, and may get them again early; upgrade the node";
    warnOnce(this.#transport.warn, { kind: "not_now_unsupported", message });
    const delayMs = Math.max(...answers.map(({ delay = "0ms" }) => millis(delay)));
    await pause(Math.min(delayMs || 1000, leaseMs / 3), this.#stop);
    return this.#send(answers.map(({ token }) => ({ token, outcome: "release" })));
  }
}

function inParts(answers: Answer[]): Answer[][] {
  const parts: Answer[][] = [];
  let part: Answer[] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const answer of answers) {
    // JSON writes a character in at most six bytes.
    const size = 80 + answer.token.length + 6 * (answer.reason?.length ?? 0);
    if (bytes + size > answerBytesMax) {
      part = [];
      parts.push(part);
      bytes = 0;
    }
    part.push(answer);
    bytes += size;
  }
  return parts;
}

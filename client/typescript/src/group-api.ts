import type { Transport } from "./transport.js";
import type { CallOptions } from "./types.js";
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
const answerBytesMax = 512 * 1024;

/** The requests of a group's worker. */
export class GroupApi {
  readonly path: string;
  readonly #transport: Transport;

  constructor(transport: Transport, group: string) {
    this.#transport = transport;
    this.path = `groups/${segment(group)}`;
  }

  async settings(options: CallOptions): Promise<GroupSettings> {
    const call = { path: this.path };
    return (await this.#transport.send<{ group: GroupSettings }>(call, options)).group;
  }

  /** Takes `limit` deliveries for free handlers, and up to `prefetch` more. */
  take(limit: number, prefetch: number): Promise<Taken> {
    const params = prefetch > 0 ? { limit, prefetch } : { limit };
    const call = { method: "POST", path: `${this.path}/take`, params, waitMs: takeWaitMs };
    return this.#transport.send<Taken>(call, { timeout: takeTimeoutMs });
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

  /** Returns the requests that it has sent: one, unless there are many long reasons. */
  answer(all: Answer[]): Promise<unknown>[] {
    const call = { method: "POST", path: `${this.path}/answer` };
    return inParts(all).map((answers) => this.#transport.send({ ...call, body: { answers } }, {}));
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

// The deliveries that one handler slot works through, and answers together.
// docs/reference/groups.md#batches has the rules.

import type { Answer, GroupApi, TakenDelivery } from "./group-api.js";
import type { Lanes, Place } from "./lanes.js";
import { pause } from "./time.js";

/** A batch is sized for this time, and its events count as due for as long. */
export const freshMs = 25;
const openMaxMs = 100;
const takeTrustedMs = 500; // with less, a distant worker would have to confirm every batch

/** What a batch needs from its worker. */
export interface Slot {
  api: GroupApi;
  lanes: Lanes;
  isStopping(): boolean;
  /** Gives undefined if that cannot be found out. */
  handle(delivery: TakenDelivery, lease: Lease): Promise<Answer>;
  /** Is told how many handlers have finished, and how long they have run. */
  measured(handled: number, ms: number): void;
  failed(error: unknown): void;
}

/** The lease of a running delivery. Few handlers use its signal, which is costly to create. */
export class Lease {
  isLost = false;
  #controller: AbortController | undefined;

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  lose(reason: unknown): void {
    this.isLost = true;
    this.#controller ??= new AbortController();
    this.#controller.abort(reason);
  }
}

/** When a take was sent and answered, and the lease that it gave. */
export interface Timing {
  askedAt: number;
  takenAt: number;
  leaseMs: number;
}

export interface Held {
  delivery: TakenDelivery;
  place: Place;
}

export class Batch {
  readonly #slot: Slot;
  readonly #timing: Timing;
  readonly #closesAt: number;
  /** The next one is last. */
  #unstarted: Held[];
  #freshUntil: number;
  #running: { token: string; lease: Lease; since: number } | undefined;
  #renewal: { stop: AbortController; ended: Promise<void> } | undefined;
  #answers: Answer[] = [];
  #answering: Promise<void> | undefined;
  #handled = 0;
  #handlingMs = 0;

  constructor(slot: Slot, held: Held[], timing: Timing) {
    const { askedAt, takenAt, leaseMs } = timing;
    this.#slot = slot;
    this.#timing = timing;
    this.#unstarted = held.reverse();
    this.#closesAt = takenAt + Math.min(openMaxMs, leaseMs / 3);
    // The response may have waited long, as for a blocked event loop.
    this.#freshUntil = Math.min(takenAt + freshMs, askedAt + Math.min(takeTrustedMs, leaseMs));
  }

  /** Resolves when all answers have returned. It reports errors to the slot. */
  async run(): Promise<void> {
    const slot = this.#slot;
    const timer = setTimeout(() => this.#close(), Math.max(this.#closesAt - performance.now(), 0));
    try {
      // The first delivery was taken for a free handler, and is the only one that may wait.
      for (let next = this.#unstarted.pop(); next; next = this.#nextBuffered()) {
        await this.#handle(next);
        while (this.#mayContinue() && performance.now() >= this.#freshUntil) await this.#keepDue();
      }
    } catch (error) {
      slot.failed(error);
    } finally {
      clearTimeout(timer);
    }
    if (this.#handled > 0) slot.measured(this.#handled, this.#handlingMs);
    this.#renewal?.stop.abort();
    await this.#renewal?.ended;
    this.#settle();
    await this.#answering;
  }

  #mayContinue(): boolean {
    if (this.#unstarted.length === 0 || this.#slot.isStopping()) return false;
    return performance.now() < this.#closesAt;
  }

  #nextBuffered(): Held | undefined {
    while (this.#mayContinue()) {
      const next = this.#unstarted.pop() as Held;
      if (next.place.isFirst) return next;
      this.#release(next);
    }
    return undefined;
  }

  async #handle({ delivery, place }: Held): Promise<void> {
    const slot = this.#slot;
    const { token } = delivery;
    const running = { token, lease: new Lease(), since: performance.now() };
    this.#running = running;
    try {
      if (!place.isFirst) await slot.lanes.turnOf(place);
      if (slot.isStopping() || running.lease.isLost) {
        this.#answers.push({ token, outcome: "release" });
        return;
      }
      const answer = await slot.handle(delivery, running.lease);
      this.#answers.push(answer);
      this.#handled++;
      this.#handlingMs += performance.now() - running.since;
    } finally {
      this.#running = undefined;
      slot.lanes.leave(place);
    }
  }

  /** Forgets the deliveries that the node has taken back, such as erased events. */
  async #keepDue(): Promise<void> {
    const askedAt = performance.now();
    const tokens = this.#unstarted.map(({ delivery }) => delivery.token);
    const due = await this.#slot.api.due(tokens);
    if (!due) return this.#releaseUnstarted();
    const now = performance.now();
    this.#freshUntil = now + Math.max(freshMs, now - askedAt);
    for (const { delivery, place } of this.#unstarted) {
      if (!due.has(delivery.token)) this.#slot.lanes.leave(place);
    }
    this.#unstarted = this.#unstarted.filter(({ delivery }) => due.has(delivery.token));
  }

  /** The batch is too old to hold anything but its running delivery. */
  #close(): void {
    this.#settle();
    if (!this.#running) return;
    const { token, lease, since } = this.#running;
    this.#slot.measured(this.#handled, this.#handlingMs + performance.now() - since);
    const stop = new AbortController();
    const ended = this.#renew(token, stop.signal).catch((error) => lease.lose(error));
    this.#renewal = { stop, ended };
  }

  async #renew(token: string, signal: AbortSignal): Promise<void> {
    let { takenAt: renewedAt, leaseMs } = this.#timing;
    for (;;) {
      await pause(renewedAt + leaseMs / 3 - performance.now(), signal);
      try {
        leaseMs = await this.#slot.api.extend(token, { signal, timeout: leaseMs });
      } catch (error) {
        if (signal.aborted) return;
        throw error;
      }
      renewedAt = performance.now();
    }
  }

  /** Sends the finished answers, and gives back the rest. */
  #settle(): void {
    this.#releaseUnstarted();
    const { api, failed } = this.#slot;
    const sent = api.answer(this.#answers).map((request) => request.catch(failed));
    this.#answers = [];
    this.#answering = Promise.all([this.#answering, ...sent]).then(() => {});
    this.#answering.catch(() => {}); // if onError throws, run passes that on
  }

  #releaseUnstarted(): void {
    for (const held of this.#unstarted.reverse()) this.#release(held);
    this.#unstarted = [];
  }

  #release({ delivery, place }: Held): void {
    this.#slot.lanes.leave(place);
    this.#answers.push({ token: delivery.token, outcome: "release" });
  }
}

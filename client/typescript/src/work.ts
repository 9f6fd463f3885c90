import { causedByIfSupported } from "./cause.js";
import { FirnError, faultOf, InvalidError, StaleError } from "./errors.js";
import { type Events, typed } from "./events.js";
import type { Session } from "./session.js";
import { isDurationText, millis, pause } from "./time.js";
import type { Tracing } from "./tracing.js";
import type { Transport } from "./transport.js";
import type { Duration, EventShape, Recorded } from "./types.js";
import { decodeEvent, segment, type Wire } from "./wire.js";

/** Throw it in a handler to set the event aside, with the message as the reason. */
export class Park extends Error {
  override name = "Park";
}

const delayMaxMs = 24 * 3600 * 1000; // a node refuses a longer one

/** Throw it in a handler to fail the attempt, and to set the delay before the next one. */
export class RetryAfter extends Error {
  override name = "RetryAfter";
  /** In milliseconds. */
  readonly delay: number;

  /** The delay is cut to 24 hours. If it is not positive, the group's backoff applies. */
  constructor(
    delay: Duration,
    reason = "the handler asked for a retry",
    options?: { cause?: unknown },
  ) {
    super(reason, options);
    if (typeof delay !== "number" && !isDurationText(delay)) {
      throw new InvalidError(
        `the delay is ${JSON.stringify(delay)}; pass milliseconds, or text like "30s"`,
      );
    }
    const ms = typeof delay === "number" ? Math.ceil(delay) : millis(delay);
    this.delay = ms > 0 ? Math.min(ms, delayMaxMs) : 0;
  }
}

export interface Delivery {
  /** From 1. */
  attempt: number;
  /** The event is parked if this attempt fails. `work` always sets it; your tests need not. */
  lastAttempt?: boolean;
  /** The event was parked before or is redelivered, or the group was rewound. */
  replay: boolean;
  /** Aborted if the lease is lost. The event is then delivered again. */
  signal: AbortSignal;
}

export type Handler<E extends EventShape = EventShape> = (
  event: Recorded<E>,
  delivery: Delivery,
) => unknown;

export interface WorkOptions {
  /** Handlers at once. The default is 1. */
  concurrency?: number;
  /** Stops the worker once its running handlers have finished. */
  signal?: AbortSignal;
  /** Park an event that could not be upcast, instead of handling it. `onError` is told either way. */
  strict?: boolean;
  /** Is told what handlers throw, and of errors that the worker survives. Default: the console. */
  onError?: (error: unknown, event?: Recorded) => void;
}

interface Taken {
  deliveries: {
    token: string;
    attempt: number;
    last_attempt?: boolean;
    replay: boolean;
    event: Wire;
  }[];
  lease_seconds: number;
}

interface GroupInfo {
  group: { ordered: boolean; max_attempts: number };
}

// Aborting a take could lose deliveries until their lease ends, so a stop waits for it.
const takeWaitMs = 1000;
const takeTimeoutMs = 3000;
const takeMax = 256;
const settingsMs = 1000; // for which a worker reuses the max_attempts that it has read

export class Worker<E extends EventShape> {
  readonly #transport: Transport;
  readonly #events: Events<E> | undefined;
  readonly #tracing: Tracing;
  readonly #group: string;
  readonly #path: string;
  readonly #handler: Handler<E>;
  readonly #options: WorkOptions;
  readonly #running = new Set<Promise<void>>();
  /** The last delivery of each stream, or of each event if the group is unordered. */
  readonly #lanes = new Map<string, Promise<void>>();
  #ordered: boolean | undefined;
  #settings: { info: Promise<GroupInfo>; askedAt: number } | undefined;
  #failure: { error: unknown } | undefined;

  constructor(session: Session<E>, group: string, handler: Handler<E>, options: WorkOptions) {
    this.#transport = session.transport;
    this.#events = session.events;
    this.#tracing = session.tracing;
    this.#group = group;
    this.#path = `groups/${segment(group)}`;
    this.#handler = handler;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { concurrency = 1 } = this.#options;
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new InvalidError(`concurrency is ${concurrency}; pass an integer of at least 1`);
    }
    while (!this.#stopping) {
      const free = concurrency - this.#running.size;
      if (free === 0) await Promise.race(this.#running);
      else await this.#take(Math.min(free, takeMax)).catch((error) => this.#failed(error));
    }
    await Promise.all(this.#running);
    if (this.#failure) throw this.#failure.error;
  }

  get #stopping(): boolean {
    return this.#failure !== undefined || this.#options.signal?.aborted === true;
  }

  async #take(limit: number): Promise<void> {
    const path = this.#path;
    const options = { timeout: takeTimeoutMs };
    this.#ordered ??= (await this.#transport.send<GroupInfo>({ path }, options)).group.ordered;
    const call = { method: "POST", path: `${path}/take`, params: { limit }, waitMs: takeWaitMs };
    const taken = await this.#transport.send<Taken>(call, options);
    for (const { token, attempt, last_attempt, replay, event: wire } of taken.deliveries) {
      const event = decodeEvent(wire);
      // After a change of leaders an event comes again while its first handler may still run.
      const lane = this.#ordered ? event.stream : String(event.position);
      const before = this.#lanes.get(lane);
      const task: Promise<void> = this.#hold(token, taken.lease_seconds, async (signal) => {
        await before;
        const lastAttempt = last_attempt ?? (await this.#isLastAttempt(attempt));
        if (lastAttempt === undefined) return { outcome: "release" };
        if (this.#stopping || signal.aborted) return { outcome: "release" };
        return this.#handle(event, { attempt, lastAttempt, replay, signal });
      })
        .catch((error) => this.#failed(error))
        .finally(() => {
          this.#running.delete(task);
          if (this.#lanes.get(lane) === task) this.#lanes.delete(lane);
        });
      this.#running.add(task);
      this.#lanes.set(lane, task);
    }
  }

  /** An older node does not say it. The result is undefined if the group cannot be read. */
  async #isLastAttempt(attempt: number): Promise<boolean | undefined> {
    const now = performance.now();
    if (!this.#settings || now - this.#settings.askedAt > settingsMs) {
      this.#settings = { info: this.#transport.send({ path: this.#path }, {}), askedAt: now };
    }
    try {
      return attempt >= (await this.#settings.info).group.max_attempts;
    } catch (error) {
      this.#settings = undefined;
      this.#failed(error);
      return undefined;
    }
  }

  async #handle(event: Recorded, delivery: Delivery): Promise<Wire> {
    if (event.fault) {
      const error = faultOf(event);
      this.#report(error, event);
      if (this.#options.strict || this.#events) return { outcome: "park", reason: reasonOf(error) };
    }
    try {
      const run = async () => {
        // An event that does not fit is retried: during a rollout, a newer worker may get it.
        const checked = typed(this.#events, event);
        await causedByIfSupported(event, () => this.#handler(checked, delivery));
      };
      await this.#tracing.handle(event, run, { group: this.#group });
      return { outcome: "ack" };
    } catch (error) {
      this.#report(error, event);
      if (error instanceof RetryAfter && error.delay > 0) {
        return { outcome: "retry", reason: reasonOf(error), delay: `${error.delay}ms` };
      }
      return { outcome: error instanceof Park ? "park" : "retry", reason: reasonOf(error) };
    }
  }

  /** Keeps the lease of a delivery while the job runs, and sends the job's answer. */
  async #hold(token: string, leaseSeconds: number, job: (lost: AbortSignal) => Promise<Wire>) {
    const done = new AbortController();
    const lost = new AbortController();
    const renewing = this.#renew(token, leaseSeconds, done.signal).catch((e) => lost.abort(e));
    const answer = await job(lost.signal).finally(() => done.abort());
    await renewing;
    const body = { answers: [{ token, ...answer }] };
    await this.#transport.send({ method: "POST", path: `${this.#path}/answer`, body }, {});
  }

  async #renew(token: string, leaseSeconds: number, signal: AbortSignal): Promise<void> {
    const call = { method: "POST", path: `${this.#path}/extend`, body: { tokens: [token] } };
    for (let seconds = leaseSeconds; ; ) {
      await pause((seconds * 1000) / 3, signal);
      try {
        const options = { signal, timeout: seconds * 1000 };
        seconds = (await this.#transport.send<Taken>(call, options)).lease_seconds;
      } catch (error) {
        if (signal.aborted) return;
        throw error;
      }
    }
  }

  /** A stale delivery comes again, and an outage passes. Anything else ends the worker. */
  #failed(error: unknown): void {
    if (error instanceof StaleError) return;
    if (error instanceof FirnError && error.retry !== "no") this.#report(error);
    else this.#failure ??= { error };
  }

  #report(error: unknown, event?: Recorded): void {
    if (this.#options.onError) this.#options.onError(error, event);
    else console.error("firn: %s:", this.#path, error);
  }
}

function reasonOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).slice(0, 1024);
}

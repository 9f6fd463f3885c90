import { callback } from "./arguments.js";
import { Batch, freshMs, type Held, type Lease, type Slot } from "./batch.js";
import { causedByIfSupported } from "./cause.js";
import { FirnError, faultOf, InvalidError, StaleError } from "./errors.js";
import { type Events, typed } from "./events.js";
import { type Answer, GroupApi, type TakenDelivery, takeTimeoutMs } from "./group-api.js";
import { Lanes } from "./lanes.js";
import type { Session } from "./session.js";
import { isDurationText, millis, pause } from "./time.js";
import type { Tracing } from "./tracing.js";
import type { Duration, EventShape, Recorded } from "./types.js";
import { decodeEvent } from "./wire.js";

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

/** Like `RetryAfter`, for a sound event that has to wait, as at a rate limit. It spends no attempt. */
export class NotNow extends RetryAfter {
  override name = "NotNow";

  constructor(delay: Duration = 0, reason = "not now", options?: { cause?: unknown }) {
    super(delay, reason, options);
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
  /** The most events that each of those handlers takes at once, up to 4,096. The default is 256. */
  batch?: number;
  /** Stops the worker once its running handlers have finished. */
  signal?: AbortSignal;
  /** Is told what handlers throw, and of errors that the worker survives. Default: the console. */
  onError?: (error: unknown, event?: Recorded) => void;
}

const limitMax = 256; // free handlers that one take serves
const takeMax = 4096; // of a node, with the prefetched deliveries
const growthMax = 4; // from one batch to the next
const failedTakePauseMs = 200;

/** Takes deliveries for all free handlers with one request, and gives each handler a batch. */
export class Worker<E extends EventShape> {
  readonly #api: GroupApi;
  readonly #events: Events<E> | undefined;
  readonly #tracing: Tracing;
  readonly #group: string;
  readonly #handler: Handler<E>;
  readonly #options: WorkOptions;
  readonly #running = new Set<Promise<void>>();
  /** A lane for each stream, or for each event if the group is unordered. */
  readonly #lanes = new Lanes();
  /** The size of the next batches, before the option `batch` limits it. */
  #size = 1;
  #wake = () => {};
  #ordered: boolean | undefined;
  #failure: { error: unknown } | undefined;

  constructor(session: Session<E>, group: string, handler: Handler<E>, options: WorkOptions) {
    this.#api = new GroupApi(session.transport, group);
    this.#events = session.events;
    this.#tracing = session.tracing;
    this.#group = group;
    this.#handler = callback(handler, "its handler", "work") as Handler<E>;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { concurrency = 1, batch = 256 } = this.#options;
    if (!Number.isInteger(concurrency) || concurrency < 1) {
      throw new InvalidError(`concurrency is ${concurrency}; pass an integer of at least 1`);
    }
    if (!Number.isInteger(batch) || batch < 1 || batch > takeMax) {
      throw new InvalidError(`batch is ${batch}; pass an integer from 1 to ${takeMax}`);
    }
    while (!this.#stopping) {
      const free = Math.min(concurrency - this.#running.size, limitMax);
      if (free === 0) await this.#slotFreed();
      else await this.#take(free, Math.min(this.#size, batch)).catch((e) => this.#takeFailed(e));
    }
    await Promise.all(this.#running);
    if (this.#failure) throw this.#failure.error;
  }

  get #stopping(): boolean {
    return this.#failure !== undefined || this.#options.signal?.aborted === true;
  }

  #slotFreed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  async #take(free: number, size: number): Promise<void> {
    this.#ordered ??= (await this.#api.settings({ timeout: takeTimeoutMs })).ordered;
    const askedAt = performance.now();
    const taken = await this.#api.take(free, Math.min(free * size, takeMax) - free);
    const timing = { askedAt, takenAt: performance.now(), leaseMs: 1000 * taken.lease_seconds };

    // In turns, so that each of the first deliveries, which may be retries, has its own handler.
    const count = Math.min(free, taken.deliveries.length);
    const batches = Array.from({ length: count }, (): Held[] => []);
    for (const [i, delivery] of taken.deliveries.entries()) {
      const { stream, position } = delivery.event;
      const place = this.#lanes.enter(String(this.#ordered ? stream : position));
      batches[i % count]?.push({ delivery, place });
    }
    const slot = this.#slotFor(size);
    for (const held of batches) {
      const task: Promise<void> = new Batch(slot, held, timing)
        .run()
        .catch((error) => {
          this.#failure ??= { error };
        })
        .finally(() => {
          this.#running.delete(task);
          this.#wake();
        });
      this.#running.add(task);
    }
  }

  #slotFor(size: number): Slot {
    return {
      api: this.#api,
      lanes: this.#lanes,
      isStopping: () => this.#stopping,
      handle: (taken, lease) => this.#handle(taken, lease),
      measured: (handled, ms) => {
        const fitting = ms > 0 ? Math.floor((handled * freshMs) / ms) : takeMax;
        this.#size = Math.max(Math.min(fitting, growthMax * size), 1);
      },
      failed: (error) => this.#failed(error),
    };
  }

  async #handle(taken: TakenDelivery, lease: Lease): Promise<Answer> {
    const { token } = taken;
    const event = decodeEvent(taken.event);
    // A node of 0.6 leaves this to its clients.
    if (event.fault) return { token, outcome: "park", reason: reasonOf(faultOf(event)) };
    try {
      const run = async () => {
        // An event that does not fit is retried: during a rollout, a newer worker may get it.
        const checked = typed(this.#events, event);
        const delivery = deliveryOf(taken, lease);
        await causedByIfSupported(event, () => this.#handler(checked, delivery));
      };
      await this.#tracing.handle(event, run, { group: this.#group });
      return { token, outcome: "ack" };
    } catch (error) {
      const reason = reasonOf(error);
      if (error instanceof NotNow) {
        const where = `position ${event.position} of ${JSON.stringify(event.stream)}`;
        if (this.#options.onError) this.#report(error, event);
        else
          console.warn(
            "firn: %s",
            `the handler said not now at ${where}: ${JSON.stringify(reason)}`,
          );
        return { token, outcome: "not-now", reason, delay: `${error.delay}ms` };
      }
      this.#report(error, event);
      if (error instanceof RetryAfter && error.delay > 0) {
        return { token, outcome: "retry", reason, delay: `${error.delay}ms` };
      }
      return { token, outcome: error instanceof Park ? "park" : "retry", reason };
    }
  }

  /** A take can fail without any wait, and the loop must not block the process then. */
  async #takeFailed(error: unknown): Promise<void> {
    this.#failed(error);
    if (!this.#stopping) await pause(failedTakePauseMs, this.#options.signal);
  }

  /** A stale delivery comes again, and an outage passes. Anything else ends the worker. */
  #failed(error: unknown): void {
    if (error instanceof StaleError) return;
    if (error instanceof FirnError && error.retry !== "no") this.#report(error);
    else this.#failure ??= { error };
  }

  #report(error: unknown, event?: Recorded): void {
    if (!this.#options.onError) return void console.error("firn: %s:", this.#api.path, error);
    // An async function that fails ends the worker, like one that throws.
    Promise.resolve(this.#options.onError(error, event)).catch((thrown) => {
      this.#failure ??= { error: thrown };
    });
  }
}

function deliveryOf({ attempt, last_attempt, replay }: TakenDelivery, lease: Lease) {
  let replaced: AbortSignal | undefined;
  return {
    attempt,
    lastAttempt: last_attempt,
    replay,
    get signal(): AbortSignal {
      return replaced ?? lease.signal;
    },
    set signal(signal) {
      replaced = signal;
    },
  };
}

function reasonOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).slice(0, 1024);
}

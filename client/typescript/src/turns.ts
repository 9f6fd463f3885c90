import { pause, timerMaxMs } from "./time.js";

const inFlightMax = 64;

/** Bounds the requests in flight, so that a burst of calls does not open a connection for each. */
export class Turns {
  #running = 0;
  readonly #waiting = new Set<() => void>(); // in order of arrival

  /** Returns whether the caller's turn has come in time. If so, it must call `end`. */
  async take(ms: number, signal: AbortSignal | undefined): Promise<boolean> {
    if (this.#running < inFlightMax) {
      this.#running++;
      return true;
    }
    const woken = new AbortController();
    const wake = () => woken.abort(null);
    this.#waiting.add(wake);
    signal?.addEventListener("abort", wake);
    await pause(Math.min(ms, timerMaxMs), woken.signal);
    signal?.removeEventListener("abort", wake);
    const stillWaiting = this.#waiting.delete(wake);
    return !stillWaiting;
  }

  /** Hands the turn to the caller who has waited longest. */
  end(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#running--;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}

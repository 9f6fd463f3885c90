import { timerMaxMs } from "./time.js";

const requestsMax = 64;
const sharingMax = 1024;

/** The right to send one request. */
export interface Turn {
  /** Says that the call travels in another call's request, so the next one can have its turn. */
  share(): void;
  end(): void;
}

/** Bounds the requests in flight, so that a burst of calls does not open a connection for each. */
export class Turns {
  #running = 0;
  #sharing = 0;
  readonly #waiting = new Set<() => void>(); // in order of arrival

  /** Returns a turn if one is free. The caller must end it. */
  take(): Turn | undefined {
    if (this.#running === requestsMax) return undefined;
    this.#running++;
    return this.#newTurn();
  }

  /** Follows a `take` that has given nothing. It gives nothing too, unless a turn comes in time. */
  wait(ms: number, signal: AbortSignal | undefined): Promise<Turn | undefined> {
    return new Promise((resolve) => {
      const leave = (turn?: Turn) => {
        this.#waiting.delete(admit);
        clearTimeout(timer);
        signal?.removeEventListener("abort", giveUp);
        resolve(turn);
      };
      const admit = () => leave(this.#newTurn());
      const giveUp = () => leave();
      const timer = setTimeout(giveUp, signal?.aborted ? 0 : Math.min(Math.max(ms, 0), timerMaxMs));
      signal?.addEventListener("abort", giveUp);
      this.#waiting.add(admit);
    });
  }

  #newTurn(): Turn {
    let isShared = false;
    return {
      share: () => {
        if (this.#sharing === sharingMax) return;
        this.#sharing++;
        isShared = true;
        this.#passOn();
      },
      end: () => {
        if (isShared) this.#sharing--;
        else this.#passOn();
      },
    };
  }

  /** Hands a turn to the caller who has waited longest. */
  #passOn(): void {
    const [admit] = this.#waiting;
    if (admit) admit();
    else this.#running--;
  }
}

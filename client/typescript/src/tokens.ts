import { callsShareWork } from "#runtime";
import { type FirnError, UnauthenticatedError, UnavailableError } from "./errors.js";
import { pause } from "./time.js";

/** Is called for the first request, and again when a node refuses the token that it has given. */
export type TokenFunction = () => string | PromiseLike<string>;

const pauseMs = 1000; // between two calls of the function
const trialMs = 1000;

export function isTokenText(text: string): boolean {
  return /^[!-~]+$/.test(text);
}

export class Token {
  accepted = false;
  refused = false;
  readonly #text: string; // private, so that printing the object does not show it
  readonly #trialEnd: number;

  constructor(text: string, trialEnd = 0) {
    this.#text = text;
    this.#trialEnd = trialEnd;
  }

  get text(): string {
    return this.#text;
  }

  /** It has just replaced a token, and no node has accepted it. If it is refused, more will not help. */
  get onTrial(): boolean {
    return !this.accepted && performance.now() < this.#trialEnd;
  }
}

/** Keeps a function's token until a node refuses it. All requests share one call of the function. */
export class TokenSource {
  readonly #function: TokenFunction;
  readonly #timeout: number;
  readonly #waiting = new Set<() => void>();
  readonly #last: { token?: Token };
  #failure: FirnError | undefined; // of the function's last call
  #nextCall = 0; // no call begins earlier

  constructor(tokenFunction: TokenFunction, timeout: number, last: { token?: Token } = {}) {
    this.#function = tokenFunction;
    this.#timeout = timeout;
    this.#last = last;
  }

  /** Where calls share no work, an operation shares the token but calls the function itself. */
  forOperation(): TokenSource {
    return callsShareWork ? this : new TokenSource(this.#function, this.#timeout, this.#last);
  }

  get kept(): Token | undefined {
    return this.#last.token;
  }

  /** There is no token to send. */
  get empty(): boolean {
    return this.#last.token?.refused ?? true;
  }

  /** Waits for the next token. Returns why there is none, after one failure or at the deadline. */
  async next(deadline: number, signal: AbortSignal | undefined): Promise<FirnError | undefined> {
    const [old, earlierFailure] = [this.#last.token, this.#failure];
    while (this.#last.token === old) {
      if (this.#failure !== earlierFailure) return this.#failure;
      if (signal?.aborted || performance.now() >= deadline) {
        if (this.#failure?.retry === "safe") return this.#failure;
        return new UnavailableError("the token function returned no new token in time");
      }
      this.renew(old);
      const woken = new AbortController();
      const wake = () => woken.abort(null);
      this.#waiting.add(wake);
      signal?.addEventListener("abort", wake);
      await pause(Math.min(deadline, this.#nextCall) - performance.now(), woken.signal);
      signal?.removeEventListener("abort", wake);
      this.#waiting.delete(wake);
    }
    return undefined;
  }

  /** Starts a call of the function if `old` is still kept and a call is due. */
  renew(old: Token | undefined): void {
    if (this.#last.token !== old || performance.now() < this.#nextCall) return;
    // A call that hangs must not block the client for good.
    this.#nextCall = performance.now() + Math.max(this.#timeout, pauseMs);
    void this.#call().then((result) => {
      this.#finish(old, result);
      for (const wake of this.#waiting) wake();
    });
  }

  async #call(): Promise<string | FirnError> {
    const tokenFunction = this.#function; // it must not get the source as `this`
    let result: unknown;
    try {
      result = await tokenFunction();
    } catch (cause) {
      const what = cause instanceof Error || typeof cause === "string" ? cause : "see the cause";
      return new UnavailableError(`the token function failed: ${what}`, { cause });
    }
    return typeof result === "string" && isTokenText(result.trim())
      ? result.trim()
      : unusable(result);
  }

  #finish(old: Token | undefined, result: string | FirnError): void {
    if (this.#last.token !== old) return; // a later call was faster
    this.#nextCall = performance.now() + pauseMs;
    this.#failure = undefined;
    if (typeof result !== "string") this.#failure = result;
    else if (old) this.#last.token = new Token(result, performance.now() + trialMs);
    // The first token may come from a cache, and be replaced at once.
    else [this.#last.token, this.#nextCall] = [new Token(result), 0];
  }
}

/** Describes the result without showing it, since it may contain a token. */
function unusable(result: unknown): FirnError {
  const what =
    typeof result === "string"
      ? "text that is empty, or has spaces or invalid characters"
      : `a value of type ${result === null ? "null" : typeof result}`;
  return new UnauthenticatedError(
    `the token function returned ${what}; return only the token, as a string without "Bearer"`,
  );
}

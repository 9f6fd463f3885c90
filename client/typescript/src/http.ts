import { dropIdleConnections, startExchange } from "#runtime";
import { type FirnError, UnauthenticatedError, UnavailableError, UnknownError } from "./errors.js";
import { type Exchange, NotSent, type Reply, type Request } from "./exchange.js";
import { type Fetch, viaFetch } from "./via-fetch.js";

const neverSent = new Set(["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"]);
const silenceMaxMs = 300_000; // for a request without a limit, as in Node.js's fetch

/** Sends single requests, through the program's `fetch` if it has given one. */
export class Http {
  readonly #fetch: Fetch | undefined;
  /** A node has answered, so the client's TLS settings are right. */
  #reached = false;

  constructor(fetch: Fetch | undefined) {
    this.#fetch = fetch;
  }

  start(request: Request): Exchange {
    return this.#fetch ? viaFetch(request, this.#fetch) : startExchange(request);
  }

  /** Waits for a reply for at most `ms`. Throws only a `FirnError`. */
  async finish(address: string, exchange: Exchange, ms: number, signal?: AbortSignal) {
    const abort = () => exchange.abort(new Error("no answer in time"));
    const timer = setTimeout(abort, Number.isFinite(ms) ? ms : silenceMaxMs);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
    try {
      const reply = await exchange.reply;
      this.#reached = true;
      return reply;
    } catch (thrown) {
      // After one connection has failed, the idle ones must not cost an attempt each.
      if (!signal?.aborted) dropIdleConnections(address);
      throw networkError(thrown, this.#reached);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  send(request: Request, ms: number, signal?: AbortSignal): Promise<Reply> {
    return this.finish(request.address, this.start(request), ms, signal);
  }
}

/** Not every runtime says why a request failed. In a browser any request may have arrived. */
function networkError(thrown: unknown, reached: boolean): FirnError {
  // Under Jest, the errors of Node.js are not instances of Error. Deno's have no code.
  const cause = Object(thrown).cause ?? thrown;
  const { code, errors } = Object(cause);
  const message = String(Object(cause).message || code || cause);
  if (/CERT|UNABLE_TO_VERIFY/.test(code) || message.includes("invalid peer certificate")) {
    // Once a node was reached, a bad certificate is one node's fault, which a renewal can repair.
    const Class = reached ? UnavailableError : UnauthenticatedError;
    return new Class(`${message}; check the CA and the certificate's host names`, { cause });
  }
  // Node.js tries each address of a host name, and gives the error the code of the first.
  const isEachDown = Array.isArray(errors) && errors.every((each) => each?.syscall === "connect");
  const wasNotSent = thrown instanceof NotSent || neverSent.has(code) || isEachDown;
  return new (wasNotSent ? UnavailableError : UnknownError)(message, { cause });
}

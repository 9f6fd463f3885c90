// One HTTP request and its response, whether `fetch` or the client's own connection carries them.

export interface Request {
  address: string;
  /** The path and the query, which follow the address. */
  target: string;
  method?: string | undefined;
  headers: Record<string, string>;
  body?: string | undefined;
  /** A successful reply comes as soon as it begins, with `stream` instead of `text`. */
  streaming?: boolean | undefined;
  /** Gets the body of a 200 as it arrives. The reply then has no text. */
  onText?: (head: Head, text: string) => void;
}

export interface Head {
  status: number;
  /** The header that names the node's cluster. */
  cluster: string | null;
}

export interface Reply extends Head {
  text: string;
  /** The body, if it is parsed already. */
  value?: unknown;
  stream?: Response;
}

export interface Exchange {
  reply: Promise<Reply>;
  /** Makes the reply fail, unless it is complete. */
  abort(reason: Error): void;
}

/** The request has not left the client. */
export class NotSent extends Error {}

/** An exchange that its owner settles. The first outcome counts. */
export class PendingExchange implements Exchange {
  readonly #outcome = Promise.withResolvers<Reply>();
  readonly reply = this.#outcome.promise;
  isOpen = true;
  /** Must make it fail. Without it, the request counts as not sent. */
  onAbort: ((reason: Error) => void) | undefined;

  answer(reply: Reply): void {
    this.isOpen = false;
    this.#outcome.resolve(reply);
  }

  fail(error: unknown): void {
    this.isOpen = false;
    this.#outcome.reject(error);
  }

  abort(reason: Error): void {
    if (!this.isOpen) return;
    if (this.onAbort) this.onAbort(reason);
    else this.fail(new NotSent(reason.message));
  }
}

export function isSuccess({ status }: Head): boolean {
  return status >= 200 && status < 300;
}

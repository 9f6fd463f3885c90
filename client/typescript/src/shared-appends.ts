// Lets concurrent appends share a request. docs/reference/http.md#shared-appends has the rules.
//
// What is shared is one attempt. To its caller a line looks like a request of its own, with its own
// reply and abort, so timeouts and retries need not know about it.

import { clusterParam, historyHeader } from "./cluster.js";
import { type Exchange, type Head, PendingExchange, type Reply, type Request } from "./exchange.js";
import type { Http } from "./http.js";
import { isObject, parseJson, stringifyJson } from "./json.js";
import { queryString } from "./query-string.js";
import type { Turn } from "./turns.js";

const requestsMax = 2; // in flight, before further appends gather
const gatherMaxMs = 10;
const linesMax = 256;
const requestBytesMax = 512 * 1024;
const lineBytesMax = 64 * 1024;
const pauseMs = 60_000; // after an address has refused a shared request

/** The reply if the address takes no shared requests. Nothing was applied: send the append again. */
export const notShared: Reply = { status: 0, cluster: null, text: "" };

/** An attempt of an append. */
export interface Append {
  /** As it is sent alone. */
  request: Request;
  clusterId: string | undefined;
  timeoutMs: number;
  turn: Turn | undefined;
}

export class SharedAppends {
  readonly #http: Http;
  /** Has only busy routes, so that it keeps no token. */
  readonly #routes = new Map<string, Route>();
  readonly #pausedUntil = new Map<string, number>();

  constructor(http: Http) {
    this.#http = http;
  }

  start(append: Append): Exchange {
    const { request, clusterId } = append;
    const { address, headers, body = "" } = request;
    const bytes = body.length > lineBytesMax ? body.length : utf8Length(body);
    const isPaused = performance.now() < (this.#pausedUntil.get(address) ?? 0);
    if (bytes > lineBytesMax || body.includes("\n") || isPaused) return this.#http.start(request);
    const key = `${address} ${clusterId} ${headers[historyHeader]} ${headers.Authorization}`;
    let route = this.#routes.get(key);
    if (!route) {
      const onRefused = () => this.#pausedUntil.set(address, performance.now() + pauseMs);
      route = new Route(this.#http, () => this.#routes.delete(key), onRefused);
      this.#routes.set(key, route);
    }
    return route.add(new Line(append, bytes + 1));
  }
}

function utf8Length(text: string): number {
  return /[\u0080-\uffff]/.test(text) ? new TextEncoder().encode(text).length : text.length;
}

class Line extends PendingExchange {
  readonly append: Append;
  readonly bytes: number;

  constructor(append: Append, bytes: number) {
    super();
    this.append = append;
    this.bytes = bytes;
  }
}

/** The appends for one address, token and cluster. */
class Route {
  readonly #http: Http;
  readonly #onIdle: () => void;
  readonly #onRefused: () => void;
  #gathered: Line[] = [];
  #bytes = 0;
  #requests = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(http: Http, onIdle: () => void, onRefused: () => void) {
    this.#http = http;
    this.#onIdle = onIdle;
    this.#onRefused = onRefused;
  }

  add(line: Line): Line {
    const isFull = this.#gathered.length === linesMax || this.#bytes + line.bytes > requestBytesMax;
    if (isFull) this.#flush();
    this.#bytes += line.bytes;
    if (this.#gathered.push(line) > 1) line.append.turn?.share();
    else if (this.#requests >= requestsMax) this.#timer = setTimeout(this.#flush, gatherMaxMs);
    // Callers that were started or answered together arrive before this runs.
    else void Promise.resolve().then(this.#flush);
    return line;
  }

  readonly #flush = () => {
    if (this.#gathered.length === 0) return;
    const lines = this.#gathered.filter((line) => line.isOpen);
    clearTimeout(this.#timer);
    this.#gathered = [];
    this.#bytes = 0;
    const [first] = lines;
    if (first) this.#send(first.append, lines);
    else if (this.#requests === 0) this.#onIdle();
  };

  #send(first: Append, lines: Line[]): void {
    const isShared = lines.length > 1;
    const exchange = this.#http.start(isShared ? sharedRequest(first, lines) : first.request);
    for (const line of lines) {
      line.onAbort = (reason) => {
        if (lines.every((other) => other === line || !other.isOpen)) exchange.abort(reason);
        line.fail(reason);
      };
    }
    this.#requests++;
    exchange.reply.then(
      (reply) => {
        if (isShared) this.#answerRest(lines, reply);
        else lines[0]?.answer(reply);
        this.#ended();
      },
      (error) => {
        for (const line of lines) if (line.isOpen) line.fail(error);
        this.#ended();
      },
    );
  }

  #answerRest(lines: Line[], reply: Reply): void {
    const isRefused = refusesSharing(reply.status);
    if (isRefused) this.#onRefused();
    for (const line of lines) {
      if (!line.isOpen) continue;
      if (reply.status === 200) line.fail(new Error("the shared response lacks this append"));
      else line.answer(isRefused ? notShared : reply);
    }
  }

  #ended(): void {
    this.#requests--;
    if (this.#gathered.length === 0 && this.#requests === 0) this.#onIdle();
    else if (this.#requests < requestsMax) this.#flush();
  }
}

/** A proxy may refuse the route. 401 and 421 would meet any request. */
function refusesSharing(status: number): boolean {
  return status === 501 || (status >= 400 && status < 500 && status !== 401 && status !== 421);
}

function sharedRequest({ request, clusterId }: Append, lines: Line[]): Request {
  const timeout = `${Math.max(...lines.map(({ append }) => append.timeoutMs))}ms`;
  let unfinished = "";
  return {
    address: request.address,
    target: `/v1/appends?${queryString({ timeout, [clusterParam]: clusterId })}`,
    method: "POST",
    headers: { ...request.headers, "Content-Type": "application/x-ndjson" },
    body: `${lines.map(({ append }) => append.request.body).join("\n")}\n`,
    onText(head, text) {
      const arrived = (unfinished + text).split("\n");
      unfinished = arrived.pop() ?? "";
      for (const each of arrived) answerLine(lines, head, each);
    },
  };
}

/** A line that cannot be read answers nobody, so its append counts as lost. */
function answerLine(lines: Line[], { cluster }: Head, text: string): void {
  let parsed: unknown;
  try {
    parsed = parseJson(text);
  } catch {
    return;
  }
  if (!isObject(parsed) || typeof parsed.index !== "number") return;
  const { index, result, problem } = parsed;
  if (isObject(result)) {
    lines[index]?.answer({ status: 200, cluster, text: "", value: result });
  } else if (isObject(problem) && typeof problem.status === "number" && problem.status >= 400) {
    lines[index]?.answer({ status: problem.status, cluster, text: stringifyJson(problem) });
  }
}

import {
  clusterHeader,
  clusterParam,
  expectedId,
  isParameterRefusal,
  knownId,
  type Members,
  type Probe,
  type Shown,
} from "./cluster.js";
import {
  errorOf,
  FirnError,
  InvalidError,
  isKind,
  OtherHistoryError,
  UnauthenticatedError,
  UnavailableError,
  UnknownError,
} from "./errors.js";
import { newId } from "./ids.js";
import { parseJson, stringifyJson } from "./json.js";
import { Nodes } from "./nodes.js";
import { backOff, waitAtMost } from "./time.js";
import { isTokenText, type Token, type TokenFunction, TokenSource } from "./tokens.js";
import { Turns } from "./turns.js";
import type { CallOptions } from "./types.js";
import { type FirnWarning, warnOnConsole } from "./warnings.js";
import type { Wire } from "./wire.js";

export interface TransportOptions {
  /**
   * A token, or a function that gives a new one whenever the last is refused. The default is
   * FIRN_TOKEN, unless you give a `fetch`, which may name a user by itself.
   */
  token?: string | TokenFunction;
  /**
   * The only cluster to use; `firn status` shows its id. The default is FIRN_CLUSTER_ID. With null
   * or neither, the client stays with the cluster that it finds, unless all addresses lead to another.
   */
  clusterId?: string | null;
  /** Your own `fetch`, such as one with a client certificate. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  /** Milliseconds for a request with all its retries. The default is 30,000. */
  timeout?: number;
  /** Is told of each failed attempt that will be repeated. */
  onRetry?: (error: FirnError, address: string) => void;
  /** Is told of results that may be incomplete or wrong. Default: the console, once for each cause. */
  onWarning?: (warning: FirnWarning) => void;
}

export interface Call {
  method?: string;
  path: string;
  params?: Wire;
  body?: unknown;
  /** Set for a change: the ids with which it can be repeated. */
  ids?: string[];
  idempotencyKey?: string;
  /** A change that must not be repeated after an unknown outcome. */
  unrepeatable?: boolean;
  /** How long the node may hold the request if it has nothing to answer yet. */
  waitMs?: number;
  /** How long the first attempt may take. Each that runs out of time doubles it. */
  patienceMs?: number;
  /** A node may work on it for any time, unless the caller gives a timeout. */
  long?: boolean;
  /** Resolve with the Response as soon as it begins. */
  streaming?: boolean;
}

const patienceDefaultMs = 2000;
const patienceMaxMs = 60_000;
const longWorkMs = 30_000; // a node that has held a long call for this time was working on it
const timeoutMaxMs = 300_000; // of the API
const graceMs = 500; // for the node's own answer that its time is over
const queryRoutes = new Set(["events", "follow", "streams"]); // they take parameters in a body too
const urlLong = 4000; // proxies often refuse 8 KiB, with the headers
const urlMax = 64_000; // of a node
const neverSent = new Set(["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"]);
const accepting = new Set([200, 201, 409]); // a node has looked at the token before it gives these
// A node gives these only after it has looked for an earlier attempt. Others say nothing about one.
const conclusive = new Set([
  "conflict",
  "id-reused",
  "partial-repeat",
  "deleted-since",
  "already-exists",
  "not-found",
  "deleted",
  "tombstoned",
]);

/** Sends requests, and repeats them on other nodes while that is safe and there is time. */
export class Transport {
  readonly warn: (warning: FirnWarning) => void;
  readonly nodes: Nodes;
  readonly probe: Probe;
  readonly timeout: number;
  readonly #queues: Map<string, Turns>;
  readonly #options: TransportOptions;
  readonly #defaultToken: string | undefined;
  /** From withToken. It takes the place of the token in the options. */
  readonly #userToken: string | TokenFunction | undefined;
  readonly #source: TokenSource | undefined;
  readonly #streamTokens = new WeakMap<Response, Token>();
  readonly #streamAddresses = new WeakMap<Response, string>();
  /** See forOperation. */
  #beganIn: string | undefined;

  constructor(
    addresses: string | readonly string[] | undefined,
    options: TransportOptions,
    shared?: Transport,
    userToken?: string | TokenFunction,
  ) {
    if (shared) {
      this.warn = shared.warn;
      this.nodes = shared.nodes;
      this.timeout = shared.timeout;
      this.#queues = shared.#queues;
      this.#options = options;
      this.#defaultToken = shared.#defaultToken;
      this.#userToken = userToken ?? shared.#userToken;
      this.#source = userToken ? this.#sourceOf(userToken) : shared.#source;
      this.probe = userToken ? this.#probe.bind(this) : shared.probe;
      return;
    }
    this.#queues = new Map();
    this.warn = options.onWarning ?? warnOnConsole();
    const fallback = options.fetch ? undefined : globalThis.process?.env?.FIRN_TOKEN?.trim();
    const token = options.token ?? fallback;
    if (token && typeof token !== "function" && !isTokenText(token)) {
      throw new InvalidError("the token has spaces, a line break or non-ASCII text; trim it");
    }
    this.#options = options;
    this.#defaultToken = fallback;
    this.timeout = options.timeout ?? 30_000;
    this.#source = this.#sourceOf(token);
    this.probe = this.#probe.bind(this);
    this.nodes = new Nodes(addresses, expectedId(options.clusterId), this.warn);
  }

  #sourceOf(token: TransportOptions["token"]): TokenSource | undefined {
    return typeof token === "function" ? new TokenSource(token, this.timeout) : undefined;
  }

  /** A missing token must not fall back to this one's. It is the fault of a service's caller. */
  withToken(token: string | TokenFunction): Transport {
    const isUsable = typeof token === "string" ? isTokenText(token) : typeof token === "function";
    if (!isUsable) {
      throw new UnauthenticatedError(
        'the token is missing, or has blanks or non-ASCII text; pass only the token, without "Bearer"',
      );
    }
    return new Transport(undefined, this.#options, this, token);
  }

  /**
   * Returns a transport whose requests all go to one cluster, even if the client follows another.
   * The positions, tokens and outcomes of one cluster mean nothing in the other.
   */
  forOperation(): Transport {
    return new Transport(undefined, this.#options, this);
  }

  /** Moves on from a node whose stream has ended or fallen silent. */
  async leave(stream: Response): Promise<void> {
    const address = this.#streamAddresses.get(stream);
    if (address) await this.nodes.failed(this.probe, address);
  }

  /** What the token function has given last. */
  get token(): Token | undefined {
    return this.#source?.kept;
  }

  /** Returns whether a stream has failed because its token has ended, and another can be had. */
  renews(stream: Response, error: FirnError): boolean {
    const token = this.#streamTokens.get(stream);
    if (!token || !isKind(error, "unauthenticated")) return false;
    token.refused = true;
    return true;
  }

  /** Sends a change that has no ids of its own. */
  change<T>(call: Call, options: CallOptions): Promise<T> {
    return this.send({ method: "POST", ids: [], idempotencyKey: newId(), ...call }, options);
  }

  async send<T>(call: Call, options: CallOptions): Promise<T> {
    const { signal, timeout = this.timeout } = options;
    const endless = call.long && options.timeout === undefined;
    if (!(timeout > 0))
      throw new InvalidError(`the timeout is ${timeout}; pass a positive number of milliseconds`);
    signal?.throwIfAborted();
    const body = call.body === undefined ? undefined : stringifyJson(call.body);
    let deadline = performance.now() + timeout + (call.waitMs ?? 0);
    const failures = new Map<string, string>();
    let patience = call.long ? timeoutMaxMs : (call.patienceMs ?? patienceDefaultMs);
    let mayBeDone = false;
    const unknown = (cause: unknown) =>
      new UnknownError(`the change may have been made; retry it with the same ids (${cause})`, {
        ids: call.ids,
        cause,
      });

    const turns = this.#turns(call);
    let refused: { text: string; error: FirnError } | undefined; // the last attempt's token
    for (let tries = 1; ; tries++) {
      const failure = this.#source?.empty && (await this.#source.next(deadline, signal));
      if (failure) {
        if (signal?.aborted) throw mayBeDone ? unknown(signal.reason) : signal.reason;
        if (failure.retry === "no") throw mayBeDone ? unknown(failure) : failure;
        if (performance.now() >= deadline) {
          const message = [...failures.values(), failure.message].join("; ");
          const error = new UnavailableError(message, { cause: failure.cause });
          throw mayBeDone ? unknown(error) : error;
        }
        this.#options.onRetry?.(failure, this.nodes.current);
        continue;
      }
      const identifying = this.nodes.identifying(this.probe);
      if (identifying) await waitAtMost(identifying, deadline - performance.now(), signal);
      const admitted = turns ? await turns.take(deadline - performance.now(), signal) : true;
      if (!admitted || signal?.aborted) {
        if (admitted) turns?.end();
        const crowded = `too many calls of /v1/${call.path} were waiting; send fewer, or raise the timeout`;
        const message = [...failures.values(), crowded].join("; ");
        const reason = signal?.aborted ? signal.reason : new UnavailableError(message);
        throw mayBeDone ? unknown(reason) : reason;
      }
      const address = this.nodes.current;
      const cluster = this.nodes.cluster.id;
      const began = performance.now();
      const limit = endless
        ? Number.POSITIVE_INFINITY
        : Math.max(Math.min(patience, deadline - began, timeoutMaxMs), 50);
      const token = this.token;
      const sameToken = refused?.text === token?.text ? refused : undefined;
      let error: FirnError;
      try {
        if (sameToken) throw sameToken.error;
        if (token?.onTrial && (call.waitMs || call.long)) {
          await this.#tryOut(address, limit, signal, token);
        }
        const answer = await this.attempt<T>(address, call, limit, signal, body, token);
        this.#beganIn ??= this.nodes.cluster.id;
        this.nodes.answered(this.probe, address);
        return answer;
      } catch (thrown) {
        if (!(thrown instanceof FirnError)) throw thrown;
        error = thrown;
      } finally {
        turns?.end();
      }
      refused = undefined;
      if (token && error.status === 401) {
        token.refused = true;
        // The trial may be over by now, for a node can hold a request until the token ends.
        if (!sameToken && !token.onTrial) {
          refused = { text: token.text, error };
          failures.set(address, `${address}: ${error.message}`);
          if (endless) deadline = performance.now() + timeout;
          continue;
        }
      }
      if (error.retry === "no") {
        if (error.status !== undefined) {
          if (error.status !== 401) this.#beganIn ??= cluster ?? this.nodes.cluster.id;
          this.nodes.answered(this.probe, address);
        }
        throw mayBeDone && !conclusive.has(error.kind) ? unknown(error) : error;
      }
      if (call.unrepeatable && error.retry === "same-ids") {
        if (!signal?.aborted) await this.nodes.failed(this.probe, address, error);
        const cause = signal?.aborted ? signal.reason : error;
        const message = `the change may have been made, and a retry could make it twice (${cause})`;
        throw new UnknownError(message, { cause });
      }
      mayBeDone ||= call.ids !== undefined && error.retry === "same-ids";
      if (mayBeDone) this.#beganIn ??= cluster;
      failures.set(address, `${address}: ${error.message}`);
      if (performance.now() - began >= limit) patience = Math.min(2 * patience, patienceMaxMs);
      // Node.js and proxies give up on an answer after some minutes.
      if (endless && performance.now() - began >= longWorkMs)
        deadline = performance.now() + timeout;
      if (!signal?.aborted) {
        await this.nodes.failed(this.probe, address, error);
        await backOff(tries, signal);
      }
      if (signal?.aborted) throw mayBeDone ? unknown(signal.reason) : signal.reason;
      if (performance.now() >= deadline) {
        if (error.status === undefined || error.retry !== "safe") {
          const message = `no node answered in ${timeout} ms; check the addresses and that Firn is running: ${[...failures.values()].join("; ")}`;
          error = new UnavailableError(message, { cause: error });
        }
        throw mayBeDone ? unknown(error) : error;
      }
      this.#options.onRetry?.(error, address);
    }
  }

  /**
   * Each route has its own queue, so that slow queries do not hold up appends. Calls that last on
   * purpose have none. Nor have those of groups, whose leases are running.
   */
  #turns(call: Call): Turns | undefined {
    const [route = ""] = call.path.split("/");
    if (call.waitMs || call.long || route === "groups") return undefined;
    const name = call.params?.["wait-for"] ? `${route} with waitFor` : route;
    if (!this.#queues.has(name)) this.#queues.set(name, new Turns());
    return this.#queues.get(name);
  }

  /** A held request that is cut at its token's end looks like a refused one. This tells them apart. */
  async #tryOut(address: string, limit: number, signal: AbortSignal | undefined, token: Token) {
    try {
      const short = Math.min(limit, patienceDefaultMs);
      await this.attempt(address, { path: "whoami" }, short, signal, undefined, token);
    } catch (error) {
      if (!(error instanceof FirnError)) throw error;
      // The request itself was not sent, so its outcome is known. It will tell of a refusal.
      if (error.retry !== "no") throw new UnavailableError(error.message, { cause: error });
    }
  }

  /** Asks one node once. */
  async attempt<T>(
    address: string,
    call: Call,
    limit: number,
    signal?: AbortSignal,
    body?: string,
    token = this.token,
  ) {
    const wait = call.waitMs === undefined ? undefined : `${call.waitMs}ms`;
    const timeout = Number.isFinite(limit) ? `${Math.ceil(limit)}ms` : undefined;
    const named = await this.#clusterToName(address);
    // Below, only an abort that comes while the request runs is noticed.
    if (signal?.aborted) throw new UnavailableError("the call was aborted");
    const general = { wait, timeout, [clusterParam]: named };
    const headers = this.#headers(token?.text ?? this.#fixedToken);
    if (body !== undefined) headers["Content-Type"] = "application/json";
    if (call.idempotencyKey) headers["Idempotency-Key"] = call.idempotencyKey;

    // AbortSignal.any would leak on Node.js 20 while the caller's signal lives.
    const attempt = new AbortController();
    const abort = () => attempt.abort(new Error("no answer in time"));
    const timer = timeout ? setTimeout(abort, limit + (call.waitMs ?? 0) + graceMs) : undefined;
    signal?.addEventListener("abort", abort);
    let response: Response;
    let text: string;
    try {
      const init = { method: call.method, headers, body, signal: attempt.signal };
      response = await this.#request(address, call, general, init);
      if (token && accepting.has(response.status)) token.accepted = true;
      if (token && call.streaming) this.#streamTokens.set(response, token);
      if (call.streaming) this.#streamAddresses.set(response, address);
      text = response.ok && call.streaming ? "" : await response.text();
    } catch (thrown) {
      throw networkError(thrown, this.nodes.reached);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
    this.#checkCluster(address, response, text);
    if (!response.ok) throw errorOf(text, response.status);
    if (call.streaming) return response as T;
    try {
      return parseJson(text) as T;
    } catch {
      throw errorOf(text, response.status);
    }
  }

  /** Sends a long query in the body, unless the node is of a release that takes it only in the URL. */
  async #request(
    address: string,
    { path, params }: Call,
    general: Wire,
    init: RequestInit & { headers: Record<string, string> },
  ): Promise<Response> {
    const url = `${address}/v1/${path}`;
    const query = queryString({ ...params, ...general });
    if (queryRoutes.has(path) && query.length > urlLong) {
      const lists = paramLists(params ?? {});
      const response = await this.#fetch(`${url}?${queryString(general)}`, {
        ...init,
        method: "POST",
        headers: { ...init.headers, "Content-Type": "application/json" },
        body: JSON.stringify({ ...lists, types: lists.types?.join() }), // they are quoted for a URL
      });
      if (response.status !== 405 || query.length > urlMax) return response;
      await response.body?.cancel();
    }
    return this.#fetch(`${url}?${query}`, init);
  }

  /** Returns the id for a request's parameter, or throws if the request must not be sent. */
  async #clusterToName(address: string) {
    const { cluster } = this.nodes;
    const named = await cluster.parameterFor(this.probe, address);
    if (this.#beganIn !== undefined && this.#beganIn !== (named ?? cluster.id)) {
      throw new OtherHistoryError(
        `the call began in cluster ${this.#beganIn}, and all addresses lead to another one now; start it again if that is intended`,
      );
    }
    return named;
  }

  /** Throws if the answer comes from another cluster, or from a node that cannot check that. */
  #checkCluster(address: string, response: Response, text: string) {
    const { cluster } = this.nodes;
    const shown = response.headers.get(clusterHeader);
    const other = shown && cluster.admit(address, shown, true);
    if (other) {
      if (!response.bodyUsed) void response.body?.cancel().catch(() => {});
      throw other;
    }
    if (!shown && response.status === 400 && isParameterRefusal(errorOf(text, 400))) {
      cluster.checking.delete(address);
      throw new UnavailableError("the node is too old to confirm its cluster id; upgrade it");
    }
  }

  async #probe(address: string, withToken: boolean, clusterId?: string): Promise<Shown> {
    const token = this.token;
    const text = token?.text ?? this.#fixedToken;
    try {
      // A page of another origin is admitted only with a token, and an open store takes any.
      const headers = this.#headers(text && (withToken ? text : "x"));
      const signal = AbortSignal.timeout(patienceDefaultMs);
      const query = queryString({ timeout: "1s", [clusterParam]: clusterId });
      const response = await this.#fetch(`${address}/v1/cluster?${query}`, { headers, signal });
      // The token may have ended. It stays in use meanwhile, since this may be another cluster.
      if (withToken && response.status === 401 && address !== this.nodes.current) {
        this.#source?.renew(token);
      }
      const body = (await response.json().catch(() => undefined)) as Members | undefined;
      const members = response.ok && Array.isArray(body?.nodes) ? body : undefined;
      const header = response.headers.get(clusterHeader);
      const id = knownId(header ?? members?.id);
      return { status: response.status, id, checks: header !== null, members };
    } catch {
      return { status: 0 };
    }
  }

  get #fixedToken(): string | undefined {
    const token = this.#userToken ?? this.#options.token ?? this.#defaultToken;
    return typeof token === "function" ? undefined : token;
  }

  #headers(token: string | undefined): Record<string, string> {
    return token ? { Authorization: `Bearer ${token}` } : {};
  }

  async #fetch(url: string, init: RequestInit): Promise<Response> {
    const response = await (this.#options.fetch ?? fetch)(url, { ...init, redirect: "manual" });
    this.nodes.reached = true;
    return response;
  }
}

/** Returns the values of each parameter that has any. */
function paramLists(params: Wire): Record<string, string[]> {
  const lists: Record<string, string[]> = {};
  for (const [name, values] of Object.entries(params)) {
    const given = [values].flat().filter((value) => value !== undefined && value !== false);
    if (given.length > 0) lists[name] = given.map(String);
  }
  return lists;
}

function queryString(params: Wire): string {
  const query = new URLSearchParams();
  for (const [name, values] of Object.entries(paramLists(params))) {
    for (const value of values) query.append(name, value);
  }
  return query.toString();
}

/** Only Node.js says why `fetch` failed. In a browser any request may have arrived. */
function networkError(thrown: unknown, reached: boolean): FirnError {
  const cause = thrown instanceof Error && thrown.cause instanceof Error ? thrown.cause : thrown;
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  const message = (cause instanceof Error && cause.message) || code || String(cause);
  if (/CERT|UNABLE_TO_VERIFY/.test(code)) {
    // Once a node was reached, a bad certificate is one node's fault, which a renewal can repair.
    const Class = reached ? UnavailableError : UnauthenticatedError;
    return new Class(`${message}; check the CA and the certificate's host names`, { cause });
  }
  return new (neverSent.has(code) ? UnavailableError : UnknownError)(message, { cause });
}

import { callsShareWork, commonHeaders, dropIdleConnections } from "#runtime";
import { checkpointHeader, checkpointsOf } from "./checkpoints.js";
import {
  clusterParam,
  expectedId,
  historyHeader,
  knownId,
  type Members,
  type Probe,
  type Shown,
  type Store,
} from "./cluster.js";
import { environmentVariable } from "./environment.js";
import {
  errorOf,
  FirnError,
  InvalidError,
  isKind,
  OtherHistoryError,
  UnauthenticatedError,
  UnavailableError,
  UnknownError,
  UnsupportedError,
  unknownOutcome,
} from "./errors.js";
import { isSuccess, type Reply, type Request } from "./exchange.js";
import { Http } from "./http.js";
import { newId } from "./ids.js";
import { isObject, parseJson, stringifyJson } from "./json.js";
import { Nodes } from "./nodes.js";
import { paramLists, queryString } from "./query-string.js";
import { notShared, SharedAppends } from "./shared-appends.js";
import { backOff, waitAtMost } from "./time.js";
import { isTokenText, type Token, type TokenFunction, TokenSource } from "./tokens.js";
import { type Turn, Turns } from "./turns.js";
import type { AsOf, CallOptions } from "./types.js";
import { OldNode } from "./version.js";
import { type FirnWarning, logFailures, warnOnConsole } from "./warnings.js";
import type { Wire } from "./wire.js";

export interface TransportOptions {
  /**
   * A token, or a function that gives a new one whenever the last is refused. The default is
   * FIRN_TOKEN, unless you give a `fetch`, which may name a user by itself.
   */
  token?: string | TokenFunction;
  /**
   * The only cluster to use; `firn status` shows its id. The default is FIRN_CLUSTER_ID. With null
   * or neither, the client stays with the cluster that it finds first.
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
  /** A string is JSON already. */
  body?: object | string;
  /** Set for a change: the ids with which it can be repeated. */
  ids?: string[];
  idempotencyKey?: string;
  /** The points that the request names, besides `at` and `waitFor` of the options. */
  points?: unknown[];
  /** A change that must not be repeated after an unknown outcome. */
  unrepeatable?: boolean;
  /** How long the node may hold the request if it has nothing to answer yet. */
  waitMs?: number;
  /** How long the first attempt may take. Each that runs out of time doubles it. */
  patienceMs?: number;
  /** Where it waits for its turn, instead of the queue of its route. */
  queue?: string;
  /** A node may work on it for any time, unless the caller gives a timeout. */
  long?: boolean;
  /** Resolve with the Response as soon as it begins. */
  streaming?: boolean;
}

const patienceDefaultMs = 2000;
const patienceMaxMs = 60_000;
const longWorkMs = 30_000; // a node that has held a long call for this time was working on it
const timeoutMaxMs = 300_000; // of the API
const timerMaxMs = 2 ** 31 - 1;
const graceMs = 500; // for the node's own answer that its time is over
const queryRoutes = new Set(["events", "follow", "streams"]); // they take parameters in a body too
const urlLong = 4000; // proxies often refuse 8 KiB, with the headers
const accepting = new Set([200, 201, 409]); // a node has looked at the token before it gives these
// A node gives these only after it has looked for an earlier attempt. Others say nothing about one.
const conclusive = new Set([
  "conflict",
  "id-reused",
  "partial-repeat",
  "deleted-since",
  "incomplete",
  "already-exists",
  "not-found",
  "deleted",
  "tombstoned",
]);

/** Where each streamed response comes from, and with which token. */
const streams = new WeakMap<Response, { address: string; token: Token | undefined }>();

/** What `attempt` takes from the retry loop. */
interface Extras {
  body?: string | undefined;
  token?: Token | undefined;
  turn?: Turn | undefined;
  checkpoints?: string | undefined;
}

/** Sends requests, and repeats them on other nodes while that is safe and there is time. */
export class Transport {
  readonly warn: (warning: FirnWarning) => void;
  readonly nodes: Nodes;
  readonly probe: Probe;
  readonly timeout: number;
  readonly #http: Http;
  readonly #appends: SharedAppends;
  readonly #queues: Map<string, Turns>;
  readonly #onRetry: (error: FirnError, address: string) => void;
  /** A transport has at most one of these two. */
  readonly #fixedToken: string | undefined;
  readonly #source: TokenSource | undefined;
  /** See forOperation. */
  #beganIn: Store = {};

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
      this.#http = shared.#http;
      this.#appends = shared.#appends;
      this.#queues = shared.#queues;
      this.#onRetry = shared.#onRetry;
      this.#fixedToken = userToken ? textOf(userToken) : shared.#fixedToken;
      this.#source = userToken ? this.#sourceOf(userToken) : shared.#source?.forOperation();
      this.probe = userToken ? this.#probe.bind(this) : shared.probe;
      return;
    }
    this.#http = new Http(options.fetch);
    this.#appends = new SharedAppends(this.#http);
    this.#queues = new Map();
    this.warn = logFailures("onWarning", options.onWarning ?? warnOnConsole());
    this.#onRetry = logFailures("onRetry", options.onRetry);
    const fallback = options.fetch ? undefined : environmentVariable("FIRN_TOKEN")?.trim();
    const token = options.token ?? fallback;
    if (token && typeof token !== "function" && !isTokenText(token)) {
      throw new InvalidError("the token has spaces, a line break or non-ASCII text; trim it");
    }
    this.#fixedToken = textOf(token);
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
    return new Transport(undefined, {}, this, token);
  }

  /**
   * Returns a transport whose requests all go to one cluster and history, even if the client moves on.
   * The positions, tokens and outcomes of one mean nothing in the other.
   */
  forOperation(): Transport {
    return new Transport(undefined, {}, this);
  }

  /** For a stream, which makes no calls. Throws once the client has left its history. */
  async keepUp(): Promise<void> {
    await this.nodes.identifying(this.probe);
    this.#checkBeginning(this.nodes.store);
  }

  /** Moves on from a node whose stream has ended or fallen silent. */
  async leave(stream: Response): Promise<void> {
    const address = streams.get(stream)?.address;
    if (!address) return;
    dropIdleConnections(address);
    await this.nodes.failed(this.probe, address);
  }

  /** What the token function has given last. */
  get token(): Token | undefined {
    return this.#source?.kept;
  }

  /** Returns whether a stream has failed because its token has ended, and another can be had. */
  renews(stream: Response, error: FirnError): boolean {
    const token = streams.get(stream)?.token;
    if (!token || !isKind(error, "unauthenticated")) return false;
    token.refused = true;
    return true;
  }

  /** Sends a change that has no ids of its own. */
  change<T>(call: Call, options: CallOptions): Promise<T> {
    return this.send({ method: "POST", ids: [], idempotencyKey: newId(), ...call }, options);
  }

  async send<T>(call: Call, options: AsOf): Promise<T> {
    const { signal, timeout = this.timeout } = options;
    const endless = call.long && options.timeout === undefined;
    if (!(timeout > 0))
      throw new InvalidError(`the timeout is ${timeout}; pass a positive number of milliseconds`);
    signal?.throwIfAborted();
    const body = typeof call.body === "object" ? stringifyJson(call.body) : call.body;
    const checkpoints = checkpointsOf(options.at, options.waitFor, ...(call.points ?? []));
    let deadline = performance.now() + timeout + (call.waitMs ?? 0);
    const failures = new Map<string, string>();
    let old: Map<string, OldNode> | undefined; // the addresses that are too old
    let patience = call.long ? timeoutMaxMs : (call.patienceMs ?? patienceDefaultMs);
    let mayBeDone = false;
    // Once an attempt may have arrived, no error must say that nothing was done.
    const outcome = (error: unknown) => (mayBeDone ? unknownOutcome(call.ids, error) : error);

    const turns = this.#turns(call);
    let refused: { text: string; error: FirnError } | undefined; // the last attempt's token
    for (let tries = 1; ; tries++) {
      const failure = this.#source?.empty && (await this.#source.next(deadline, signal));
      if (failure) {
        if (signal?.aborted) throw outcome(signal.reason);
        if (failure.retry === "no") throw outcome(failure);
        if (performance.now() >= deadline) {
          const message = [...failures.values(), failure.message].join("; ");
          throw outcome(new UnavailableError(message, { cause: failure.cause }));
        }
        this.#onRetry(failure, this.nodes.current);
        continue;
      }
      const identifying = this.nodes.identifying(this.probe);
      if (identifying) await waitAtMost(identifying, deadline - performance.now(), signal);
      const { conflict } = this.nodes.surveys.lineage;
      if (conflict && isChange(call)) throw outcome(new UnavailableError(conflict));
      const turn =
        turns && (turns.take() ?? (await turns.wait(deadline - performance.now(), signal)));
      if ((turns && !turn) || signal?.aborted) {
        turn?.end();
        const crowded = `too many calls of /v1/${call.path} were waiting; send fewer, or raise the timeout`;
        const message = [...failures.values(), crowded].join("; ");
        throw outcome(signal?.aborted ? signal.reason : new UnavailableError(message));
      }
      const address = this.nodes.current;
      let { store } = this.nodes;
      const began = performance.now();
      const limit = endless
        ? Number.POSITIVE_INFINITY
        : Math.max(Math.min(patience, deadline - began, timeoutMaxMs), 50);
      const token = this.token;
      const sameToken = refused?.text === token?.text ? refused : undefined;
      let error: FirnError;
      try {
        if (sameToken) throw sameToken.error;
        const checking = this.nodes.check(this.probe, address);
        if (checking) {
          await finishCheck(checking, deadline - began, signal);
          store = this.nodes.store;
        }
        if (token?.onTrial && (call.waitMs || call.long)) {
          await this.#tryOut(address, limit, signal, token);
        }
        const extras = { body, token, turn, checkpoints };
        const answer = await this.attempt<T>(address, call, limit, signal, extras);
        if (answer === notShared) {
          tries--;
          continue;
        }
        this.#bindTo(store);
        this.nodes.answered(this.probe, address);
        return answer;
      } catch (thrown) {
        if (thrown instanceof FirnError) error = thrown;
        else throw call.ids ? unknownOutcome(call.ids, thrown) : thrown;
      } finally {
        turn?.end();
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
          if (error.status !== 401) this.#bindTo(store);
          this.nodes.answered(this.probe, address);
        }
        // A proxy may have replaced the node's answer to a change.
        mayBeDone ||= call.ids !== undefined && Number(error.status) < 300;
        throw conclusive.has(error.kind) ? error : outcome(error);
      }
      if (call.unrepeatable && error.retry === "same-ids") {
        if (!signal?.aborted) await this.nodes.failed(this.probe, address, error);
        const cause = signal?.aborted ? signal.reason : error;
        const message = `the change may have been made, and a retry could make it twice (${cause})`;
        throw new UnknownError(message, { cause });
      }
      mayBeDone ||= call.ids !== undefined && error.retry === "same-ids";
      if (mayBeDone) this.#bindTo(store);
      failures.set(address, `${address}: ${error.message}`);
      if (performance.now() - began >= limit) patience = Math.min(2 * patience, patienceMaxMs);
      // Node.js and proxies give up on an answer after some minutes.
      if (endless && performance.now() - began >= longWorkMs)
        deadline = performance.now() + timeout;
      if (!signal?.aborted) {
        await this.nodes.failed(this.probe, address, error);
        await backOff(tries, signal);
      }
      if (signal?.aborted) throw outcome(signal.reason);
      if (error instanceof OldNode) old = new Map(old).set(address, error);
      const [refusal] = old?.values() ?? [];
      const areAllOld = this.nodes.given.every((given) => old?.has(given));
      // The next address has failed before, so the other members were tried too.
      if (refusal && areAllOld && failures.has(this.nodes.current)) {
        throw outcome(new UnsupportedError(refusal.message));
      }
      if (performance.now() >= deadline) {
        if (error.status === undefined || error.retry !== "safe") {
          const message = `no node answered in ${timeout} ms; check the addresses and that Firn is running: ${[...failures.values()].join("; ")}`;
          error = new UnavailableError(message, { cause: error });
        }
        throw outcome(error);
      }
      this.#onRetry(error, address);
    }
  }

  /**
   * Each route has its own queue, so that slow queries do not hold up appends. Calls that last on
   * purpose have none. Nor have those of groups, whose leases are running.
   */
  #turns(call: Call): Turns | undefined {
    const [route = ""] = call.path.split("/");
    if (!callsShareWork || call.waitMs || call.long || route === "groups") return undefined;
    const name = call.queue ?? (call.params?.["wait-for"] ? `${route} with waitFor` : route);
    if (!this.#queues.has(name)) this.#queues.set(name, new Turns());
    return this.#queues.get(name);
  }

  /** A held request that is cut at its token's end looks like a refused one. This tells them apart. */
  async #tryOut(address: string, limit: number, signal: AbortSignal | undefined, token: Token) {
    try {
      const short = Math.min(limit, patienceDefaultMs);
      await this.attempt(address, { path: "whoami" }, short, signal, { token });
    } catch (error) {
      if (!(error instanceof FirnError)) throw error;
      // The request itself was not sent, so its outcome is known. It will tell of a refusal.
      if (error.retry !== "no") throw new UnavailableError(error.message, { cause: error });
    }
  }

  /** A program's `fetch` may name another user for each call. A request has one. */
  #mayShare(headers: Record<string, string>): boolean {
    return callsShareWork && (headers.Authorization !== undefined || this.nodes.hasNoUsers);
  }

  /** Asks one node once. An append may give `notShared`. */
  async attempt<T>(
    address: string,
    call: Call,
    limit: number,
    signal?: AbortSignal,
    { body, token = this.token, turn, checkpoints }: Extras = {},
  ): Promise<T> {
    const { store } = this.nodes;
    const clusterId = store.cluster;
    this.#checkBeginning(store);
    if (signal?.aborted) throw new UnavailableError("the call was aborted");

    const { method, path, params, waitMs, streaming } = call;
    const timeoutMs = Math.ceil(limit);
    const general = {
      wait: waitMs === undefined ? undefined : `${waitMs}ms`,
      timeout: Number.isFinite(limit) ? `${timeoutMs}ms` : undefined,
      [clusterParam]: clusterId,
    };
    const query = queryString(general, queryString(params));
    const headers = this.#headers(token?.text ?? this.#fixedToken, store);
    if (body !== undefined) headers["Content-Type"] = "application/json";
    if (call.idempotencyKey) headers["Idempotency-Key"] = call.idempotencyKey;
    // A plan that is cut off starts again, so neither a proxy nor this client may end it.
    const plans = method === "PUT" && call.long;
    if (plans) headers["Firn-Progress"] = "45s";
    if (checkpoints) headers[checkpointHeader] = checkpoints;
    const request = { address, target: `/v1/${path}?${query}`, method, headers, body, streaming };

    const http = this.#http;
    const ms = Math.min(timeoutMs + (waitMs ?? 0) + graceMs, plans ? timerMaxMs : Infinity);
    let reply: Reply;
    if (path === "append" && this.#mayShare(headers)) {
      const exchange = this.#appends.start({ request, clusterId, timeoutMs, turn });
      reply = await http.finish(address, exchange, ms, signal);
      if (reply === notShared) return reply as T;
    } else if (queryRoutes.has(path) && query.length > urlLong) {
      reply = await http.send(withQueryInBody(request, call, general), ms, signal);
    } else {
      reply = await http.send(request, ms, signal);
    }

    if (token && accepting.has(reply.status)) token.accepted = true;
    this.#checkCluster(address, reply);
    if (reply.stream) streams.set(reply.stream, { address, token });
    return contentOf(reply) as T;
  }

  /** Binds the operation to the history that a request has named. */
  #bindTo(named: Store): void {
    this.#beganIn.history ??= named.history;
  }

  /** Throws if the request would go to another store than the operation's earlier ones. */
  #checkBeginning(named: Store): void {
    const { history } = this.#beganIn;
    if (history !== undefined && history !== named.history) {
      throw new OtherHistoryError(
        `the call began in history ${history}, but the cluster has history ${named.history} now; it was restored or recovered, so start again, and rebuild any read model of the old history`,
      );
    }
  }

  /** Throws if the answer comes from another cluster. */
  #checkCluster(address: string, { status, cluster: shown, stream }: Reply) {
    const other = shown && this.nodes.cluster.admit(address, shown);
    if (other) {
      void stream?.body?.cancel().catch(() => {});
      throw other;
    }
    if (shown && status === 421) this.nodes.surveys.noteRefusal(address);
  }

  async #probe(address: string, withToken: boolean, store: Store = {}): Promise<Shown> {
    const token = this.token;
    const text = token?.text ?? this.#fixedToken;
    try {
      // A page of another origin is admitted only with a token, and an open store takes any.
      const headers = this.#headers(text && (withToken ? text : "x"), store);
      const target = `/v1/cluster?${queryString({ timeout: "1s", [clusterParam]: store.cluster })}`;
      const reply = await this.#http.send({ address, target, headers }, patienceDefaultMs);
      const { status, cluster } = reply;
      // The token may have ended. It stays in use meanwhile, since this may be another cluster.
      if (withToken && status === 401 && address !== this.nodes.current) this.#source?.renew(token);
      const members = membersIn(reply);
      const error = isSuccess(reply) ? undefined : errorOf(reply.text, status);
      const history = knownId(status === 401 ? bodyOf(reply)?.history : members?.history);
      return { status, id: knownId(cluster ?? members?.id), history, members, error };
    } catch (error) {
      return { status: 0, error: error as FirnError }; // Http throws nothing else
    }
  }

  #headers(token: string | undefined, { history }: Store): Record<string, string> {
    const headers: Record<string, string> = { ...commonHeaders };
    if (token) headers.Authorization = `Bearer ${token}`;
    if (history) headers[historyHeader] = history;
    return headers;
  }
}

function textOf(token: TransportOptions["token"]): string | undefined {
  return typeof token === "function" ? undefined : token;
}

/** A worker that could not acknowledge must not take events either. */
function isChange({ ids, unrepeatable, method, path }: Call): boolean {
  const takes = method === "POST" && path.endsWith("/take");
  return ids !== undefined || unrepeatable === true || takes;
}

/** Other calls share the check, so it continues if this one ends first. */
async function finishCheck(checking: Promise<void>, ms: number, signal: AbortSignal | undefined) {
  let passed = false;
  const passing = checking.then(() => {
    passed = true;
  });
  await waitAtMost(passing, Math.max(ms, 50) + graceMs, signal);
  if (!passed) throw new UnavailableError("no answer in time");
}

function withQueryInBody(request: Request, { path, params }: Call, general: Wire): Request {
  const lists = paramLists(params ?? {});
  return {
    ...request,
    target: `/v1/${path}?${queryString(general)}`,
    method: "POST",
    headers: { ...request.headers, "Content-Type": "application/json" },
    body: JSON.stringify({ ...lists, types: lists.types?.join() }), // they are quoted for a URL
  };
}

function contentOf(reply: Reply): unknown {
  const { status, text, value, stream } = reply;
  if (!isSuccess(reply)) throw errorOf(text, status);
  try {
    const content = stream ?? value ?? parseJson(text);
    if (content) return content;
  } catch {
    // It is not from Firn's API.
  }
  throw errorOf(text, status);
}

function membersIn(reply: Reply): Members | undefined {
  const body = bodyOf(reply);
  const hasNodes = Array.isArray(body?.nodes) && body.nodes.every(isObject);
  return isSuccess(reply) && hasNodes ? (body as Members) : undefined;
}

function bodyOf(reply: Reply): Partial<Members> | undefined {
  try {
    return JSON.parse(reply.text);
  } catch {
    return undefined;
  }
}

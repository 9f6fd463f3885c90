import { type AppendOptions, append, type Target } from "./append.js";
import { checked } from "./arguments.js";
import { type Decided, type DecideOptions, type Decision, decide } from "./decide.js";
import {
  awaitView,
  type Declared,
  type DeclareOptions,
  declare,
  declareGroup,
  type Group,
  type Schema,
  type Source,
} from "./declare.js";
import {
  type EraseOptions,
  type EraseTarget,
  type Erasure,
  type ErasuresOptions,
  erase,
  erasures,
} from "./erase.js";
import { InvalidError } from "./errors.js";
import type { Events } from "./events.js";
import { type Erased, type Followed, type FollowOptions, follow } from "./follow.js";
import { isObject, stringifyJson } from "./json.js";
import type { Decider } from "./load.js";
import type { DeclaredFold } from "./load-fold.js";
import { optionsOf } from "./options.js";
import { type Outstanding, type OutstandingOptions, outstanding } from "./outstanding.js";
import { Queues } from "./queues.js";
import {
  type Head,
  head,
  type ReadOptions,
  type SnapshotInfo,
  type State,
  type StateOptions,
  type StreamInfo,
  type StreamsOptions,
  state,
  streamInfo,
  streams,
} from "./read.js";
import { type Reading, reading } from "./reading.js";
import { type Redelivered, type RedeliverOptions, redeliver } from "./redeliver.js";
import { type Schedule, type SchedulesOptions, schedules } from "./schedules.js";
import type { Session } from "./session.js";
import {
  captureArgs,
  type Row,
  type Rows,
  type SqlArgs,
  type SqlOptions,
  type Statement,
  sql,
  watch,
} from "./sql.js";
import { formatDuration } from "./time.js";
import type { TokenFunction } from "./tokens.js";
import { noTracing, type Tracing } from "./tracing.js";
import { Transport, type TransportOptions } from "./transport.js";
import type {
  Appended,
  AsOf,
  CallOptions,
  Duration,
  EventShape,
  Expectation,
  Names,
  Position,
  Recorded,
  Revision,
  TypeName,
  Write,
} from "./types.js";
import { decode } from "./wire.js";
import { type Handler, Worker, type WorkOptions } from "./work.js";

type Expecting = CallOptions & { expect?: Expectation };
type Changed = Promise<{ position: Position }>;
type Limits = ({ stream: string } | { category: string }) & {
  maxAge?: Duration;
  maxCount?: number;
};

type Addresses = string | readonly string[];

export interface FirnOptions<E extends EventShape = EventShape> extends TransportOptions {
  /** From `defineEvents`. Each event that is appended or read is checked against them. */
  events?: Events<E>;
  /** From `openTelemetry` in "@firndb/client/opentelemetry". */
  tracing?: Tracing;
}

/** How withToken passes a session to the constructor. */
const sessionKey = Symbol("session");
type WithSession<E extends EventShape> = FirnOptions<E> & { [sessionKey]?: Session<E> };

/** For the package's other entries. */
export let sessionOf: <E extends EventShape>(firn: Firn<E>) => Session<E>;

/**
 * A client of a cluster. `E` is the union of your events. It is checked at run time only if you
 * give `events`. The client has nothing to close.
 */
export class Firn<E extends EventShape = EventShape, N extends Names = Names> {
  readonly #shared: Session<E>;

  static {
    sessionOf = (firn) => firn.#shared;
  }

  /** Without addresses it uses FIRN_URL, or else the three nodes of `firn up`. */
  constructor(addresses?: Addresses, options?: FirnOptions<E>);
  constructor(options: FirnOptions<E>);
  constructor(first?: Addresses | FirnOptions<E>, second: WithSession<E> = {}) {
    if (isOptions(first) && Object.keys(second).length > 0) {
      throw new InvalidError("new Firn got two objects of options; pass one, after any addresses");
    }
    const [addresses, given] = isOptions(first) ? [undefined, first] : [first, second];
    const options = own("new Firn", given);
    const { events, tracing = noTracing } = options;
    this.#shared = second[sessionKey] ?? {
      transport: new Transport(addresses, options),
      events,
      tracing,
      decisions: new Queues(),
    };
  }

  /** Returns a client for another user. It shares this one's options, nodes and queues. */
  withToken(token: string | TokenFunction): Firn<E, N> {
    const transport = this.#shared.transport.withToken(token);
    const options: WithSession<E> = { [sessionKey]: { ...this.#shared, transport } };
    return new Firn(undefined, options);
  }

  /** Each use begins an operation, which stays in one cluster. */
  get #transport(): Transport {
    return this.#shared.transport.forOperation();
  }

  get #session(): Session<E> {
    const { events, tracing, decisions } = this.#shared;
    return { transport: this.#transport, events, tracing, decisions };
  }

  /** Stores events, checks conditions and changes schedules: all of it, or nothing. */
  append(writes: readonly Write<E>[], options?: AppendOptions): Promise<Appended>;
  append(
    stream: string,
    writes: readonly Write<E>[],
    options?: AppendOptions & Expecting,
  ): Promise<Appended>;
  async append(
    first: string | readonly Write<E>[],
    second?: readonly Write<E>[] | AppendOptions,
    options: AppendOptions & Expecting = {},
  ): Promise<Appended> {
    if (typeof first !== "string") {
      return append(this.#session, first, own("append", (second ?? {}) as AppendOptions));
    }
    const target: AppendOptions & Target = own("append", options);
    target.stream ??= first;
    if (target.stream !== first) {
      throw new InvalidError(`append got the streams "${first}" and "${target.stream}"; pass one`);
    }
    return append(this.#session, second as Write[], target);
  }

  /**
   * Loads a state, calls the decision and appends what it returns, again after a conflict.
   * A command whose events are stored returns its first result without a decision.
   * This client's decisions for one stream take turns, and each waits for at most the timeout.
   */
  async decide<S>(
    decider: Decider<S, E> | DeclaredFold<S, N["fold"]>,
    options: DecideOptions<TypeName<E>>,
    decision: Decision<S, E>,
  ): Promise<Decided> {
    return decide(this.#session, decider, own("decide", options), decision);
  }

  /** Yields the selected events. All pages are read as of one position. */
  read(options: ReadOptions<TypeName<E>> = {}): Reading<Recorded<E>> {
    return reading(this.#transport, own("read", options), this.#shared.events);
  }

  /** Yields stored events and then new ones, until the signal is aborted or the loop is left. */
  follow(
    options: FollowOptions<TypeName<E>> & { erasures: boolean },
  ): AsyncGenerator<Followed<E> | Erased, void>;
  follow(options?: FollowOptions<TypeName<E>>): AsyncGenerator<Followed<E>, void>;
  follow(options: FollowOptions<TypeName<E>> = {}): AsyncGenerator<Followed<E> | Erased, void> {
    return follow(this.#session, own("follow", options));
  }

  /** Handles a group's events until the signal is aborted. A handler that throws is retried. */
  async work(group: N["group"], handler: Handler<E>, options: WorkOptions = {}): Promise<void> {
    await new Worker(this.#session, group, handler, own("work", options)).run();
  }

  /** Returns a stream's schedules, and the events that each group has not handled. */
  async outstanding(stream: string, options: OutstandingOptions = {}): Promise<Outstanding> {
    return outstanding(this.#transport, stream, own("outstanding", options));
  }

  /**
   * Delivers chosen events of a group again, as replays. An `UnknownError` is thrown without a
   * retry, which could deliver the events twice.
   */
  async redeliver(group: N["group"], options: RedeliverOptions<TypeName<E>>): Promise<Redelivered> {
    return redeliver(this.#transport, group, own("redeliver", options));
  }

  /** Returns the state that the node folds for a stream. */
  async state<S = unknown>(
    stream: string,
    options: StateOptions<S, N["fold"]> = {},
  ): Promise<State<S>> {
    return state(this.#transport, stream, own("state", options));
  }

  /** Returns the last position, now or at a moment. */
  async head(options: AsOf = {}): Promise<Head> {
    return head(this.#transport, own("head", options));
  }

  async stream(stream: string, options: AsOf = {}): Promise<StreamInfo> {
    return streamInfo(this.#transport, stream, own("stream", options));
  }

  streams(options: StreamsOptions = {}): AsyncGenerator<StreamInfo, void> {
    return streams(this.#transport, own("streams", options));
  }

  /** Answers one SELECT over views and events. */
  async sql<R = Row>(
    text: string,
    args: SqlArgs = [],
    options: SqlOptions<R> = {},
  ): Promise<Rows<R>> {
    return sql<R>(this.#transport, text, args, own("sql", options));
  }

  /** Yields the answer to a SELECT, and again whenever it changes. */
  watch<R = Row>(
    text: string,
    args: SqlArgs = [],
    options: Omit<SqlOptions<R>, "at"> = {},
  ): AsyncGenerator<Rows<R>, void> {
    return watch<R>(this.#transport, text, captureArgs(args), own("watch", options));
  }

  /** Like `sql`, for a statement that has its arguments and the shape of its rows. */
  async rows<R>(
    statement: Statement<R>,
    options: Omit<SqlOptions, "shape"> = {},
  ): Promise<Rows<R>> {
    const { sql, args, shape } = own("a statement", statement);
    return this.sql(sql, args, { ...own("rows", options), shape });
  }

  /** Like `watch`, for such a statement. */
  watchRows<R>(
    statement: Statement<R>,
    options: Omit<SqlOptions, "at" | "shape"> = {},
  ): AsyncGenerator<Rows<R>, void> {
    const { sql, args, shape } = own("a statement", statement);
    return this.watch(sql, args, { ...own("watchRows", options), shape });
  }

  /** Hides a stream's events. The stream can begin again. */
  async delete(stream: string, given: Expecting = {}): Changed {
    const { expect, ...options } = own("delete", given);
    return this.#transport.change({ path: "stream/delete", body: { stream, expect } }, options);
  }

  /** Retires a stream's name for good. */
  async tombstone(stream: string, given: Expecting = {}): Changed {
    const { expect, ...options } = own("tombstone", given);
    return this.#transport.change({ path: "stream/tombstone", body: { stream, expect } }, options);
  }

  /** Lists a stream's snapshots. Only a whole one keeps the state through a truncation. */
  async snapshots(stream: string, options: CallOptions = {}): Promise<SnapshotInfo[]> {
    const call = { path: "snapshots", params: { stream } };
    const list = await this.#transport.send(call, own("snapshots", options));
    return decode<{ snapshots: SnapshotInfo[] }>(list).snapshots;
  }

  /** Hides the events before a revision. */
  async truncate(stream: string, given: Expecting & { before: Revision }): Changed {
    const { before, expect, ...options } = own("truncate", given);
    const body = { stream, before, expect };
    return this.#transport.change({ path: "stream/truncate", body }, options);
  }

  /** Replaces the limits of a stream or a category. */
  async setLimits(limits: Limits, options: CallOptions = {}): Changed {
    const { maxAge, maxCount, ...target } = own("a limit", limits);
    const body = { ...target, max_age: formatDuration(maxAge), max_count: maxCount };
    const call = { method: "PUT", path: "limits", body };
    return this.#transport.change(call, own("setLimits", options));
  }

  /** Erases a stream or a subject. Once it returns, no read that is not local shows the values. */
  async erase(target: EraseTarget, options: EraseOptions = {}): Promise<Erasure> {
    // A prefix that got lost on its way would widen the erasure to all streams.
    if ("prefix" in Object(options)) {
      throw new InvalidError(
        "prefix belongs in the first argument; write erase({ subject, prefix })",
      );
    }
    return erase(this.#transport, own("the target of erase", target), own("erase", options));
  }

  /** Yields all erasures, the oldest first. */
  erasures(options: ErasuresOptions = {}): AsyncGenerator<Erasure, void> {
    return erasures(this.#transport, own("erasures", options));
  }

  /** Shows a schedule. To set, move or cancel one, use `append`. */
  async schedule(key: string, options: CallOptions = {}): Promise<Schedule> {
    const call = { path: "schedule", params: { key } };
    return decode(await this.#transport.send(call, own("schedule", options)));
  }

  schedules(options: SchedulesOptions = {}): AsyncGenerator<Schedule, void> {
    return schedules(this.#transport, own("schedules", options));
  }

  /** Creates a group, or updates the settings that are given. */
  async declareGroup(
    name: string,
    group: Group<TypeName<E>>,
    options: CallOptions = {},
  ): Promise<void> {
    return declareGroup(this.#transport, name, own("a group", group), own("declareGroup", options));
  }

  /** With `wait`, it returns when all reachable nodes answer from this source or a later one. */
  async declareView(
    name: string,
    source: Source,
    given: DeclareOptions & { wait?: boolean } = {},
  ): Promise<Declared> {
    const options = own("declareView", given);
    const { declared, awaited } = await declare(this.#transport, "view", name, source, options);
    if (options.wait && awaited) await awaitView(this.#transport, awaited, options);
    return declared;
  }

  async declareFold(name: string, source: Source, options: DeclareOptions = {}): Promise<Declared> {
    const call = own("declareFold", options);
    return (await declare(this.#transport, "fold", name, source, call)).declared;
  }

  async declareUpcaster(
    name: string,
    source: Source,
    options: DeclareOptions = {},
  ): Promise<Declared> {
    const call = own("declareUpcaster", options);
    return (await declare(this.#transport, "upcaster", name, source, call)).declared;
  }

  /** Declares a JSON Schema, under the name that the command line would give it. */
  async declareSchema(schema: Schema, options: DeclareOptions = {}): Promise<Declared> {
    const { category, type, version } = own("a schema", schema);
    const name = [category, type, version].filter(Boolean).join(".");
    const call = own("declareSchema", options);
    return (await declare(this.#transport, "schema", name, stringifyJson(schema), call)).declared;
  }
}

/** Returns a checked copy. A call uses nothing else, since the caller may change its objects. */
function own<T>(owner: keyof typeof optionsOf, options: T): T {
  return checked(owner, options, optionsOf[owner]);
}

function isOptions<O extends object>(first: Addresses | O | undefined): first is O {
  return isObject(first);
}

import { type AppendOptions, append } from "./append.js";
import { type Decided, type DecideOptions, type Decision, decide } from "./decide.js";
import {
  awaitView,
  type Declared,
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
import type { Events } from "./events.js";
import { type Erased, type Followed, type FollowOptions, follow } from "./follow.js";
import { isObject, stringifyJson } from "./json.js";
import type { Decider } from "./load.js";
import type { DeclaredFold } from "./load-fold.js";
import { checkOptions, optionsOf } from "./options.js";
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
    const [addresses, options] = isOptions(first) ? [undefined, first] : [first, second];
    const { events, tracing = noTracing } = options;
    this.#shared = second[sessionKey] ?? {
      transport: new Transport(addresses, options),
      events,
      tracing,
      decisions: new Queues(),
    };
    this.#check("new Firn", options);
  }

  #check(call: keyof typeof optionsOf, options: unknown): void {
    checkOptions(call, options, optionsOf[call], this.#shared.transport.warn);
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
  append(
    first: string | readonly Write<E>[],
    second?: readonly Write<E>[] | AppendOptions,
    options?: AppendOptions & Expecting,
  ): Promise<Appended> {
    this.#check("append", typeof first === "string" ? options : second);
    return typeof first === "string"
      ? append(this.#session, second as Write[], { ...options, stream: first })
      : append(this.#session, first, { ...(second as AppendOptions) });
  }

  /**
   * Loads a state, calls the decision and appends what it returns, again after a conflict.
   * A command whose events are stored returns its first result without a decision.
   * This client's decisions for one stream take turns, and each waits for at most the timeout.
   */
  decide<S>(
    decider: Decider<S, E> | DeclaredFold<S, N["fold"]>,
    options: DecideOptions<TypeName<E>>,
    decision: Decision<S, E>,
  ): Promise<Decided> {
    this.#check("decide", options);
    return decide(this.#session, decider, options, decision);
  }

  /** Yields the selected events. All pages are read as of one position. */
  read(options: ReadOptions<TypeName<E>> = {}): Reading<Recorded<E>> {
    this.#check("read", options);
    return reading(this.#transport, options, this.#shared.events);
  }

  /** Yields stored events and then new ones, until the signal is aborted or the loop is left. */
  follow(
    options: FollowOptions<TypeName<E>> & { erasures: boolean },
  ): AsyncGenerator<Followed<E> | Erased, void>;
  follow(options?: FollowOptions<TypeName<E>>): AsyncGenerator<Followed<E>, void>;
  follow(options: FollowOptions<TypeName<E>> = {}): AsyncGenerator<Followed<E> | Erased, void> {
    this.#check("follow", options);
    return follow(this.#session, options);
  }

  /** Handles a group's events until the signal is aborted. A handler that throws is retried. */
  async work(group: N["group"], handler: Handler<E>, options: WorkOptions = {}): Promise<void> {
    this.#check("work", options);
    await new Worker(this.#session, group, handler, options).run();
  }

  /** Returns a stream's schedules, and the events that each group has not handled. */
  outstanding(stream: string, options: OutstandingOptions = {}): Promise<Outstanding> {
    this.#check("outstanding", options);
    return outstanding(this.#transport, stream, options);
  }

  /**
   * Delivers chosen events of a group again, as replays. An `UnknownError` is thrown without a
   * retry, which could deliver the events twice.
   */
  redeliver(group: N["group"], options: RedeliverOptions<TypeName<E>>): Promise<Redelivered> {
    this.#check("redeliver", options);
    return redeliver(this.#transport, group, options);
  }

  /** Returns the state that the node folds for a stream. */
  state<S = unknown>(stream: string, options: StateOptions<S, N["fold"]> = {}): Promise<State<S>> {
    this.#check("state", options);
    return state(this.#transport, stream, options);
  }

  /** Returns the last position, now or at a moment. */
  async head(options: AsOf = {}): Promise<Head> {
    this.#check("head", options);
    return head(this.#transport, options);
  }

  stream(stream: string, options: AsOf = {}): Promise<StreamInfo> {
    this.#check("stream", options);
    return streamInfo(this.#transport, stream, options);
  }

  streams(options: StreamsOptions = {}): AsyncGenerator<StreamInfo, void> {
    this.#check("streams", options);
    return streams(this.#transport, options);
  }

  /** Answers one SELECT over views and events. */
  sql<R = Row>(text: string, args: SqlArgs = [], options: SqlOptions<R> = {}): Promise<Rows<R>> {
    this.#check("sql", options);
    return sql<R>(this.#transport, text, args, options);
  }

  /** Yields the answer to a SELECT, and again whenever it changes. */
  watch<R = Row>(
    text: string,
    args: SqlArgs = [],
    options: Omit<SqlOptions<R>, "at"> = {},
  ): AsyncGenerator<Rows<R>, void> {
    this.#check("watch", options);
    return watch<R>(this.#transport, text, args, options);
  }

  /** Like `sql`, for a statement that has its arguments and the shape of its rows. */
  rows<R>(
    { sql, args, shape }: Statement<R>,
    options?: Omit<SqlOptions, "shape">,
  ): Promise<Rows<R>> {
    return this.sql(sql, args, { ...options, shape });
  }

  /** Like `watch`, for such a statement. */
  watchRows<R>(
    { sql, args, shape }: Statement<R>,
    options?: Omit<SqlOptions, "at" | "shape">,
  ): AsyncGenerator<Rows<R>, void> {
    return this.watch(sql, args, { ...options, shape });
  }

  /** Hides a stream's events. The stream can begin again. */
  delete(stream: string, { expect, ...options }: Expecting = {}): Changed {
    this.#check("delete", options);
    return this.#transport.change({ path: "stream/delete", body: { stream, expect } }, options);
  }

  /** Retires a stream's name for good. */
  tombstone(stream: string, { expect, ...options }: Expecting = {}): Changed {
    this.#check("tombstone", options);
    return this.#transport.change({ path: "stream/tombstone", body: { stream, expect } }, options);
  }

  /** Lists a stream's snapshots. Only a whole one keeps the state through a truncation. */
  async snapshots(stream: string, options: CallOptions = {}): Promise<SnapshotInfo[]> {
    this.#check("snapshots", options);
    const list = await this.#transport.send({ path: "snapshots", params: { stream } }, options);
    return decode<{ snapshots: SnapshotInfo[] }>(list).snapshots;
  }

  /** Hides the events before a revision. */
  truncate(
    stream: string,
    { before, expect, ...options }: Expecting & { before: Revision },
  ): Changed {
    this.#check("truncate", options);
    const body = { stream, before, expect };
    return this.#transport.change({ path: "stream/truncate", body }, options);
  }

  /** Replaces the limits of a stream or a category. */
  setLimits({ maxAge, maxCount, ...target }: Limits, options: CallOptions = {}): Changed {
    this.#check("setLimits", options);
    const body = { ...target, max_age: formatDuration(maxAge), max_count: maxCount };
    return this.#transport.change({ method: "PUT", path: "limits", body }, options);
  }

  /** Erases a stream or a subject. Once it returns, no read that is not local shows the values. */
  erase(target: EraseTarget, options: EraseOptions = {}): Promise<Erasure> {
    this.#check("erase", options);
    this.#check("the target of erase", target);
    return erase(this.#transport, target, options);
  }

  /** Yields all erasures, the oldest first. */
  erasures(options: ErasuresOptions = {}): AsyncGenerator<Erasure, void> {
    this.#check("erasures", options);
    return erasures(this.#transport, options);
  }

  /** Shows a schedule. To set, move or cancel one, use `append`. */
  async schedule(key: string, options: CallOptions = {}): Promise<Schedule> {
    this.#check("schedule", options);
    return decode(await this.#transport.send({ path: "schedule", params: { key } }, options));
  }

  schedules(options: SchedulesOptions = {}): AsyncGenerator<Schedule, void> {
    this.#check("schedules", options);
    return schedules(this.#transport, options);
  }

  /** Creates a group, or updates the settings that are given. */
  declareGroup(name: string, group: Group<TypeName<E>>, options: CallOptions = {}): Promise<void> {
    this.#check("declareGroup", options);
    return declareGroup(this.#transport, name, group, options);
  }

  /** With `wait`, it returns when all reachable nodes answer from this version. */
  async declareView(
    name: string,
    source: Source,
    options: CallOptions & { wait?: boolean } = {},
  ): Promise<Declared> {
    this.#check("declareView", options);
    const { declared, exists } = await declare(this.#transport, "view", name, source, options);
    if (options.wait && exists) await awaitView(this.#transport, declared, options);
    return declared;
  }

  async declareFold(name: string, source: Source, options: CallOptions = {}): Promise<Declared> {
    this.#check("declareFold", options);
    return (await declare(this.#transport, "fold", name, source, options)).declared;
  }

  async declareUpcaster(
    name: string,
    source: Source,
    options: CallOptions = {},
  ): Promise<Declared> {
    this.#check("declareUpcaster", options);
    return (await declare(this.#transport, "upcaster", name, source, options)).declared;
  }

  /** Declares a JSON Schema, under the name that the command line would give it. */
  async declareSchema(schema: Schema, options: CallOptions = {}): Promise<Declared> {
    this.#check("declareSchema", options);
    const name = [schema.category, schema.type, schema.version].filter(Boolean).join(".");
    const source = stringifyJson(schema);
    return (await declare(this.#transport, "schema", name, source, options)).declared;
  }
}

function isOptions<O extends object>(first: Addresses | O | undefined): first is O {
  return isObject(first);
}

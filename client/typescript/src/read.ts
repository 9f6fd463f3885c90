import { ConflictError, InvalidError, isKind } from "./errors.js";
import { type Events, typed } from "./events.js";
import { afterPage, type Resumable } from "./resume.js";
import { checkExtra, decodeAs, type Extra, type Shape } from "./shape.js";
import { formatPoint } from "./time.js";
import type { Transport } from "./transport.js";
import type { AsOf, EventShape, Point, Position, Query, Revision, Selection } from "./types.js";
import {
  asOfParams,
  decode,
  decodeEvent,
  queryParam,
  refuseEmpty,
  selectionParams,
  type Wire,
} from "./wire.js";

export interface ReadOptions<N extends string = string> extends Selection<N>, AsOf {
  id?: string;
  correlation?: string;
  causation?: string;
  from?: Point;
  backwards?: boolean;
  /** At most so many events in all. */
  limit?: number;
  /** Events in one request. The default is 1,000. */
  pageSize?: number;
}

export interface StreamsOptions extends AsOf {
  prefix?: string;
  category?: string;
  tags?: readonly string[];
  query?: Query;
  system?: boolean;
  pageSize?: number;
}

export interface SnapshotInfo {
  fold: string;
  version: string;
  revision: Revision;
  bytes: number;
  /** It covers hidden events, so it cannot be recomputed. */
  needed: boolean;
  /** It lacks events that were hidden when it was saved. */
  partial: boolean;
  /** It lacks no events. A corrupt snapshot is neither whole nor partial. */
  whole: boolean;
}

export interface StreamInfo {
  stream: string;
  category: string;
  life: "live" | "deleted" | "tombstoned";
  /** The last one, visible or not. */
  revision: Revision;
  firstRevision: Revision;
  /** How many are visible. */
  events: number;
  firstTime?: Date;
  lastTime?: Date;
  maxAge?: string;
  maxCount?: number;
  /** Only from `stream`, not in lists. */
  metadata?: unknown;
  /** The stream or its category has a retention policy. Only from `stream`, not in lists. */
  expires?: boolean;
}

export interface StateOptions<S, F extends string = string> extends AsOf {
  fold?: F;
  /** Folds the events that had occurred by the time `at`, whenever they were recorded. */
  occurred?: boolean;
  /** A stream that is new or deleted then has the fold's initial state, and no revision. */
  orInitial?: boolean;
  /** Checks and converts the state. Fields that it does not declare are left out. */
  shape?: Shape<S>;
  /** With "ignore", even those are left out that look like a misspelling of a declared one. */
  extra?: Extra;
}

export interface State<S> {
  stream: string;
  fold: string;
  state: S;
  revision?: Revision;
  position?: Position;
  time?: Date;
  asOf: Position;
  /** Later events could still fall into the moment that was asked about. */
  open: boolean;
  /** The stream's first events are hidden, and are not in the state. */
  partial: boolean;
}

export interface Head {
  position: Position;
  open: boolean;
  history: string;
  /** The time of the event at `position`. */
  checkpointTime?: Date;
}

interface Page {
  next: string;
  more: boolean;
}

export interface EventPage extends Page, Resumable {
  events: Wire[];
  after?: Position;
  /** Only if more follows. A scan that keeps meeting removals has neither. */
  head?: Position;
  pin?: string;
  /** Only for a stream. */
  partial?: boolean;
}

export async function head(transport: Transport, options: AsOf): Promise<Head> {
  refuseRevision(options.at, undefined);
  return decode(await transport.send({ path: "head", params: asOfParams(options) }, options));
}

/** Outside a stream the API would take a bare number as a position. */
export function refuseRevision(point: Point | undefined, stream: string | undefined): void {
  if (stream === undefined && /^\d+$/.test(formatPoint(point, "lower") ?? "")) {
    throw new InvalidError(
      `the revision ${JSON.stringify(point)} needs a stream; pass { position } or a Date`,
    );
  }
}

/**
 * Returns the parameters that keep all pages at one position, on whichever node. With `firstHead`,
 * the head at which the first page was read, that is the first page's position.
 */
async function pin(transport: Transport, options: AsOf, firstHead?: Position): Promise<Wire> {
  const { at = "end" } = options;
  if (typeof at === "object" && !(at instanceof Date)) return {};
  const latest = firstHead ?? Number.POSITIVE_INFINITY;
  const position =
    at === "end" && firstHead !== undefined
      ? firstHead
      : Math.min((await head(transport, options)).position, latest);
  return { at: `@${position}`, "wait-for": position, local: undefined };
}

async function* eventPages(transport: Transport, options: ReadOptions) {
  const { id, correlation, causation, backwards, pageSize = 1000 } = options;
  refuseRevision(options.at, options.stream);
  refuseRevision(options.from, options.stream);
  const from = formatPoint(options.from, backwards ? "upper" : "lower");
  const params: Wire = selectionParams(options);
  Object.assign(params, asOfParams(options), { id, correlation, causation, backwards, from });
  const points = [options.from];
  let left = options.limit ?? Number.POSITIVE_INFINITY;
  if (!(left >= 0 && pageSize >= 1)) {
    throw new InvalidError(`limit is ${left} and pageSize ${pageSize}; pass positive numbers`);
  }
  for (let pinned = false; left > 0;) {
    params.limit = Math.min(left, pageSize);
    const page = await transport.send<EventPage>({ path: "events", params, points }, options);
    // Most reads fit one page and need one request. The others continue at a fixed position.
    if (!pinned && page.more && page.events.length < left) {
      Object.assign(params, await pin(transport, options, page.head));
      pinned = true;
      if (page.head === undefined) continue; // a page without a pin may be of an earlier position
    }
    yield page;
    if (!page.more) return;
    left -= page.events.length;
    Object.assign(params, afterPage(page));
  }
}

export async function* read<E extends EventShape>(
  transport: Transport,
  options: ReadOptions,
  events?: Events<E>,
  onEnd?: (end: Partial<Pick<EventPage, "after" | "history">>) => void,
) {
  const { stream, types, typePrefixes, tags, query, id, correlation, causation } = options;
  const filters = [types, typePrefixes, tags, query, id, correlation, causation];
  const wholeStream = stream !== undefined && filters.every((filter) => filter === undefined);
  let expected: number | undefined; // the next revision of a whole stream
  let after: Position | undefined;
  let history: string | undefined;
  for await (const page of eventPages(transport, options)) {
    // Backwards the lowest counts, because a page from a lagging node can lack events.
    after =
      options.backwards && after !== undefined ? Math.min(after, page.after ?? 0) : page.after;
    history = page.history;
    if (expected !== undefined && page.events.length === 0) throw removed(stream, expected);
    for (const wire of page.events) {
      options.signal?.throwIfAborted();
      const event = decodeEvent(wire);
      if (expected !== undefined && event.revision !== expected) throw removed(stream, expected);
      if (wholeStream) expected = event.revision + (options.backwards ? -1 : 1);
      yield typed(events, event);
    }
  }
  onEnd?.({ after, history });
}

function removed(stream: string | undefined, revision: number): ConflictError {
  const message = `revision ${revision} of ${JSON.stringify(stream)} was removed during the read; read the stream again`;
  return new ConflictError(message, { stream });
}

export async function* streams(transport: Transport, options: StreamsOptions) {
  const { prefix, category, tags, query, system, pageSize } = options;
  refuseEmpty({ category, tags });
  refuseRevision(options.at, undefined);
  const params: Wire = {
    ...asOfParams(options),
    ...{ prefix, category, system, tag: tags, query: queryParam(query), limit: pageSize },
  };
  for (let pinned = false; ;) {
    const page = await transport.send<Page & Wire>({ path: "streams", params }, options);
    if (!pinned && page.more) {
      Object.assign(params, await pin(transport, options));
      pinned = true;
      continue;
    }
    yield* decode<StreamInfo[]>(page.streams);
    if (!page.more) return;
    params.after = page.next;
  }
}

export async function state<S>(transport: Transport, stream: string, options: StateOptions<S>) {
  const { fold, occurred, shape, extra } = options;
  checkExtra(extra, `the state of ${JSON.stringify(stream)}`);
  const params = { stream, fold, occurred, ...asOfParams(options) };
  const get = (more: Wire) =>
    transport.send({ path: "state", params: { ...params, ...more } }, options);
  const answer = decode<State<S>>(
    await get({}).catch((error) => {
      if (!options.orInitial || !isKind(error, "not-found", "deleted")) throw error;
      return get({ at: "start", occurred: undefined }); // fails too if the fold is unknown
    }),
  );
  if (!shape) return answer;
  const { revision } = answer;
  const when = revision === undefined ? "before its first event" : `at revision ${revision}`;
  const name = `the state of ${JSON.stringify(stream)} ${when}, by the fold ${answer.fold}`;
  return {
    ...answer,
    state: decodeAs(shape, answer.state, { name, stream, revision }, extra ?? "added"),
  };
}

export async function streamInfo(transport: Transport, stream: string, options: AsOf) {
  const params = { stream, ...asOfParams(options) };
  return decode<StreamInfo>(await transport.send({ path: "stream", params }, options));
}

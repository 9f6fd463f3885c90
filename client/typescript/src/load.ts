import { any, callback, checked, flag, type Known, text } from "./arguments.js";
import { faultOf, InvalidError, isKind } from "./errors.js";
import { type Events, typed } from "./events.js";
import { type DeclaredFold, loadFold } from "./load-fold.js";
import { type GetPage, Overtaken, pinnedPages } from "./pages.js";
import { type EventPage, streamInfo } from "./read.js";
import type { Session } from "./session.js";
import { areAlike } from "./spelling.js";
import type {
  CallOptions,
  Condition,
  EventShape,
  Expectation,
  Position,
  Query,
  Recorded,
  Scope,
} from "./types.js";
import { asOfParams, decodeEvent, selectionParams } from "./wire.js";

/** Folds events into the state that a decision needs. */
export interface Decider<S, E extends EventShape = EventShape> {
  /** A function, so that each load has its own state and `evolve` may change it. */
  initial(): S;
  evolve(state: S, event: Recorded<E>): S;
  /** The state depends only on the last event, so no other is read. */
  last?: boolean;
  /** Gets the state of a stream that lacks its beginning. Returns the one to decide on, or throws. */
  onPartial?(state: S): S;
}

export interface Loaded<S> {
  state: S;
  /** Of the last event in the state, or 0. */
  position: Position;
  time?: Date;
  partial: boolean;
  /** One of these two makes an append fail if events were added since. */
  expect?: Expectation;
  condition?: Condition;
  /** With these, `expect` lets events of other types pass. */
  narrowed?: Condition[];
  /** The command's first event, if it is among those that were read. */
  own?: Recorded;
}

interface Folded<S> {
  state: S;
  last?: Recorded;
  own?: Recorded;
  after?: Position;
}

/** Folds a stream or a query. It stops at the event with the id `ownId`. */
export async function load<S, E extends EventShape>(
  { transport, events }: Session<E>,
  decider: Decider<S, E> | DeclaredFold<S>,
  options: Scope & CallOptions & { query?: Query },
  ownId: string | undefined,
  asOf?: Position,
): Promise<Loaded<S>> {
  const { stream, category, prefix, query, signal, timeout } = options;
  const scope = { stream, category, prefix };
  const call = { signal, timeout };
  const at = asOf === undefined ? undefined : asOf === 0 ? "start" : { position: asOf };
  if (isDeclaredFold(decider)) {
    if (stream !== undefined && !query)
      return loadFold(transport, decider, stream, { ...call, at });
    throw new InvalidError(
      `the fold ${decider.fold} applies to one stream; pass a stream and no query`,
    );
  }
  const selected = { ...selectionParams({ query, ...scope }), ...asOfParams({ at }) };
  const get: GetPage = (more) =>
    transport.send({ path: "events", params: { ...selected, ...more } }, call);
  const condition = { failIfEventsMatch: query ?? [], ...scope };

  const onlyLast = decider.last === true;
  let first: EventPage;
  try {
    first = await get(onlyLast ? { backwards: true, limit: 1 } : {});
  } catch (error) {
    if (!isKind(error, "not-found", "deleted")) throw error;
    const empty = { state: decider.initial(), position: 0, partial: false };
    return query ? { ...empty, condition } : { ...empty, expect: "none" };
  }
  // The last event is all that such a state needs.
  if (onlyLast) first = { ...first, more: false, partial: first.partial && !first.events[0] };
  const pages = pinnedPages(get, first);
  const { state, last, own, after } = await fold(decider, events, pages, !query, ownId);
  const partial = first.partial ?? false; // only a stream's page says it
  const loaded = { state, position: last?.position ?? 0, time: last?.time, partial };
  if (own) return { ...loaded, own };
  if (query || stream === undefined) {
    return { ...loaded, condition: { ...condition, after, history: first.history } };
  }
  if (last) return { expect: last.revision, ...loaded };

  // All events are truncated or expired, but the stream keeps its revision. If it has got new
  // events meanwhile, "none" makes the append fail.
  const info = await streamInfo(transport, stream, call);
  const empty = info.life === "live" && info.events === 0;
  return { ...loaded, expect: empty ? info.revision : "none" };
}

function isDeclaredFold<S, E extends EventShape>(
  decider: Decider<S, E> | DeclaredFold<S>,
): decider is DeclaredFold<S> {
  const { fold } = decider as { fold?: unknown };
  return typeof fold === "string" && fold !== "";
}

/** Returns a copy. It refuses what is neither a decider nor a declared fold, or is a mixture. */
export function checkedDecider<S, E extends EventShape>(
  decider: Decider<S, E> | DeclaredFold<S>,
): Decider<S, E> | DeclaredFold<S> {
  if (decider && isDeclaredFold(decider)) {
    const fold = checked(`the fold ${JSON.stringify(decider.fold)}`, decider, {
      ...{ fold: text, shape: any, extra: any, onPartial: callback },
    } satisfies Known<DeclaredFold<S>>);
    return { ...fold, onPartial: fold.onPartial?.bind(decider) };
  }
  if (typeof decider?.initial !== "function" || typeof decider.evolve !== "function") {
    throw new InvalidError(
      "the decider is incomplete; pass the functions initial and evolve, or a fold's name as { fold }",
    );
  }
  // A decider may have fields of its own, so only those that look like ours are checked.
  const alike = Object.entries(decider).filter(
    ([name, value]) =>
      areAlike(name, "onPartial") || (/^last$/i.test(name) && typeof value !== "function"),
  );
  checked("the decider", Object.fromEntries(alike), { onPartial: callback, last: flag });
  return {
    initial: decider.initial.bind(decider),
    evolve: decider.evolve.bind(decider),
    last: decider.last,
    onPartial: decider.onPartial?.bind(decider),
  };
}

async function fold<S, E extends EventShape>(
  decider: Decider<S, E>,
  events: Events<E> | undefined,
  pages: AsyncIterable<EventPage>,
  wholeStream: boolean,
  ownId: string | undefined,
): Promise<Folded<S>> {
  let state = decider.initial();
  let last: Recorded | undefined;
  let after: Position | undefined;
  for await (const page of pages) {
    for (const event of page.events.map(decodeEvent)) {
      if (event.id === ownId) return { state, own: event };
      if (wholeStream && last && event.revision !== last.revision + 1) {
        throw new Overtaken(`revision ${event.revision} follows ${last.revision}`);
      }
      if (event.fault) throw faultOf(event);
      state = decider.evolve(state, typed(events, event));
      last = event;
    }
    after = page.after;
  }
  return { state, last, after };
}

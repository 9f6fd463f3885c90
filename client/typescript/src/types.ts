/** A place in the whole store, from 1. The compiler refuses a revision in its place. */
export type Position = number & { readonly __unit?: "position" };
/** A place in one stream, from 0. The compiler refuses a position in its place. */
export type Revision = number & { readonly __unit?: "revision" };
export type Expectation = Revision | "none" | "exists" | "any";

/** An inclusive point in time. An event or an append's result means its position. */
export type Point = { position: Position } | { revision: Revision } | Date | "start" | "end";
/** Milliseconds, or text like `"30s"` and `"14d"`. */
export type Duration = number | string;

/** What the members of your union of events have in common. */
export interface EventShape {
  type: string;
  /** Any JSON, or a `Uint8Array`. */
  data?: unknown;
}

/**
 * A type's name in a filter or a condition: one of the declared names if `E` comes from
 * `defineEvents`, which marks its events with `__name`, and otherwise any string.
 * `E["type"]` lets generic code pass strings. A conditional type would make `Firn<E>` invariant.
 */
export type TypeName<E extends EventShape> = E["type"] | (E & { __name: string })["__name"];

/** The names of folds and groups that a client takes. `firn types` lists yours. */
export interface Names {
  fold: string;
  group: string;
}

/** A stored event. */
export type Recorded<E extends EventShape = EventShape> = E & {
  stream: string;
  revision: Revision;
  position: Position;
  id: string;
  schema: number;
  time: Date;
  tags: string[];
  metadata: unknown;
  contentType?: string;
  correlationId?: string;
  causationId?: string;
  occurred?: Date;
  actor?: string;
  /** An erasure has replaced personal fields. */
  erased?: boolean;
  /** The type under which it is stored, if an upcaster has renamed it. */
  storedType?: string;
  /** Why it could not be upcast. It is then as stored. */
  fault?: { kind?: string; message?: string };
};

export type NewEvent<E extends EventShape = EventShape> = E & {
  /** The default is the stream that `append` or `decide` was given. */
  stream?: string;
  tags?: readonly string[];
  /** About its stream before the append. */
  expect?: Expectation;
  /** Fail if its stream has an event of one of these types. */
  unlessHas?: readonly TypeName<E>[];
  id?: string;
  /** A declared event gets its own, unless its type has `versions`. */
  schema?: number;
  metadata?: unknown;
  contentType?: string;
  correlationId?: string;
  causationId?: string;
  occurred?: Date;
};

/**
 * An event matches a query if it has one of the types and all of the tags of any item.
 * Here and in other options, `N` is the `TypeName` of the client's events.
 */
export type Query<N extends string = string> = readonly {
  types?: readonly N[];
  tags?: readonly string[];
  all?: true;
}[];

/** The streams that a query looks at: at most one of these. The default is all streams. */
export interface Scope {
  stream?: string;
  category?: string;
  prefix?: string;
}

export type Condition<N extends string = string> = { type?: never } & (
  | { stream: string; expect: Expectation }
  | { stream: string; unlessHas: readonly N[] }
  | (Scope & { failIfEventsMatch: Query<N>; after?: Position; history?: string })
);

/** What a recurring schedule does about missed occurrences: one firing for all, or one for each. */
export type CatchUp = "once" | "all";

/** An interval of at least a second, or five cron fields in a time zone such as "Europe/Zurich". */
export type Recurrence = (
  | { every: Duration; cron?: never; timeZone?: never }
  | { cron: string; timeZone: string; every?: never }
) & {
  /** The start. Without it, setting the same rule again keeps the next due time. */
  due?: Date | Duration;
  /** No occurrence is later. A date such as `"2027-03-01"` includes that day in `timeZone`. */
  until?: Date | string;
  /** By default "all" if it fires at most daily, and else "once". */
  catchUp?: CatchUp;
};

type Once = { due: Date | Duration } & { [K in Exclude<keyof Recurrence, "due">]?: never };

type ScheduleOptions = {
  id?: string;
  /** Fail with a conflict unless the key has a pending schedule. */
  requirePending?: boolean;
  correlationId?: string;
  causationId?: string;
};

type Scheduled<E extends EventShape> = {
  schedule: string;
  events: readonly NewEvent<E>[];
  conditions?: readonly Condition<TypeName<E>>[];
};

/** Sets, moves or cancels the schedule with a key. */
export type ScheduleChange<E extends EventShape = EventShape> = ScheduleOptions &
  ((Once & Scheduled<E>) | { reschedule: string; due: Date | Duration } | { cancel: string });

/** Sets a schedule that fires repeatedly. */
export type RecurringSchedule<E extends EventShape = EventShape> = ScheduleOptions &
  Recurrence &
  Scheduled<E>;

/** One part of an atomic append. */
export type Write<E extends EventShape = EventShape> =
  NewEvent<E> | ScheduleChange<E> | RecurringSchedule<E> | Condition<TypeName<E>>;

export type ScheduleState = "none" | "pending" | "fired" | "cancelled" | "skipped" | "failed";

export interface ScheduleResult {
  key: string;
  state: ScheduleState;
  due?: Date;
  position?: Position;
  id?: string;
  overdue: boolean;
  repeated: boolean;
  /** Why it will be skipped, if a condition or an expectation already rules out its firing. */
  doomed?: string;
  /** What else may be unexpected, such as new times that add or drop a firing. */
  warning?: string;
}

export interface Written {
  stream: string;
  firstRevision: Revision;
  lastRevision: Revision;
  firstPosition: Position;
  lastPosition: Position;
  ids: string[];
}

export interface Appended {
  /** One for each stream that was written. */
  writes: Written[];
  /** Of the last event. If nothing was appended, a position at which that was decided. */
  position: Position;
  time?: Date;
  /** If nothing was appended, the time of the event at `position`. */
  checkpointTime?: Date;
  /** An earlier attempt stored the events, and this is its result. */
  repeated: boolean;
  /** Some events of that attempt can no longer be read. */
  hidden?: boolean;
  schedules: ScheduleResult[];
}

export interface CallOptions {
  signal?: AbortSignal;
  /** Milliseconds for a request with all its retries. The default is the client's. */
  timeout?: number;
}

/** Reads are linearizable unless you give one of these. */
export interface Consistency extends CallOptions {
  /** Let a node answer once it has this position, such as the result of an append. */
  waitFor?: { position: Position };
  /** Let a node answer with what it has, which may lag. */
  local?: boolean;
}

export interface AsOf extends Consistency {
  at?: Point;
}

/** Which events to read or follow. The default is all. */
export interface Selection<N extends string = string> extends Scope {
  types?: readonly N[];
  typePrefixes?: readonly string[];
  /** Only events with all of these. */
  tags?: readonly string[];
  query?: Query<N>;
  /** As stored, not upcast. */
  raw?: boolean;
  /** Also the streams whose names begin with `$`. */
  system?: boolean;
}

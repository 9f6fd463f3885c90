// The name and kind of every option. Programs without the compiler are checked against them.

import type { AppendOptions, Target } from "./append.js";
import {
  any,
  callback,
  flag,
  type Known,
  list,
  number,
  object,
  point,
  query,
  signal,
  text,
  texts,
} from "./arguments.js";
import { checkedCause as cause } from "./cause.js";
import type { DecideOptions } from "./decide.js";
import type { Group, Schema } from "./declare.js";
import type { EraseOptions, EraseTarget, ErasuresOptions } from "./erase.js";
import type { FirnOptions } from "./firn.js";
import type { FollowOptions } from "./follow.js";
import type { OutstandingOptions } from "./outstanding.js";
import type { ReadOptions, StateOptions, StreamsOptions } from "./read.js";
import type { RedeliverOptions } from "./redeliver.js";
import type { SchedulesOptions } from "./schedules.js";
import type { SqlOptions, Statement } from "./sql.js";
import type { TransportOptions } from "./transport.js";
import type { NewEvent, Recorded, RecurringSchedule } from "./types.js";
import type { WorkOptions } from "./work.js";

export const call = { signal, timeout: number };
const consistency = { ...call, waitFor: point, local: flag };
const asOf = { ...consistency, at: point };
const expecting = { ...call, expect: any };
const appending = { ...call, commandId: any, causedBy: cause };
const declaring = { ...call, accept: texts };
const scope = { stream: text, category: text, prefix: text };
const filters = { types: texts, typePrefixes: texts, query };
const selection = { ...scope, ...filters, tags: texts, raw: flag, system: flag };
const paged = { from: point, pageSize: number };
const watchRows = { ...consistency, allowIncomplete: flag, failOnWarning: flag };

export const transportOptions: Known<TransportOptions> = {
  ...{ token: any, clusterId: any, timeout: number },
  ...{ fetch: callback, onRetry: callback, onWarning: callback },
};

/** The options of the client's calls. */
export const optionsOf = {
  "new Firn": { ...transportOptions, events: object, tracing: object } satisfies Known<FirnOptions>,
  append: { ...appending, stream: text, expect: any } satisfies Known<AppendOptions & Target>,
  decide: {
    ...appending,
    ...scope,
    ...{ query, commandInput: any, conflictsWith: texts, tries: number },
  } satisfies Known<DecideOptions>,
  read: {
    ...{ ...selection, ...asOf, ...paged },
    ...{ id: text, correlation: text, causation: text, backwards: flag, limit: number },
  } satisfies Known<ReadOptions>,
  follow: {
    ...{ ...selection, ...call, ...paged },
    ...{ checkpoint: text, checkpointTime: any, acceptMissed: flag, erasures: flag },
  } satisfies Known<FollowOptions & { erasures: boolean }>,
  work: {
    ...{ concurrency: number, batch: number, signal, onError: callback },
  } satisfies Known<WorkOptions>,
  outstanding: { ...call, from: number, count: number } satisfies Known<OutstandingOptions>,
  redeliver: {
    ...{ ...call, ids: texts, streams: texts, types: texts, from: point, to: point },
    ...{ where: text, through: number, dryRun: flag },
  } satisfies Known<RedeliverOptions>,
  state: {
    ...asOf,
    ...{ fold: text, occurred: flag, orInitial: flag, shape: any, extra: any },
  } satisfies Known<StateOptions<unknown>>,
  head: asOf,
  stream: asOf,
  streams: {
    ...asOf,
    ...{ prefix: text, category: text, tags: texts, query, system: flag, pageSize: number },
  } satisfies Known<StreamsOptions>,
  sql: { ...watchRows, shape: any, at: point } satisfies Known<SqlOptions>,
  watch: { ...watchRows, shape: any },
  rows: { ...watchRows, at: point },
  watchRows,
  "a statement": { sql: text, args: any, shape: any } satisfies Known<Statement<unknown>>,
  delete: expecting,
  tombstone: expecting,
  snapshots: call,
  truncate: { ...expecting, before: number },
  setLimits: call,
  "a limit": { stream: text, category: text, maxAge: any, maxCount: number },
  erase: {
    ...call,
    ...{ dryRun: flag, purge: flag, force: flag, acceptFindings: flag, commandId: any },
  } satisfies Known<EraseOptions>,
  "the target of erase": {
    ...{ stream: text, subject: text, prefix: text, streamPrefixes: texts },
  } satisfies Known<EraseTarget>,
  erasures: { ...consistency, pageSize: number } satisfies Known<ErasuresOptions>,
  schedule: call,
  schedules: {
    ...consistency,
    ...{ state: text, prefix: text, dueBy: any, byKey: flag, pageSize: number },
  } satisfies Known<SchedulesOptions>,
  declareGroup: call,
  "a group": {
    ...{ ...filters, stream: text, category: text, streamPrefixes: texts, from: point },
    ...{ ordered: flag, onPark: text, maxAttempts: number, inFlightMax: number, erasures: flag },
    ...{ lease: any, retryMin: any, retryMax: any, bypassTypes: texts },
    ...{ rate: text, concurrency: number, hidden: text, hold: any },
  } satisfies Known<Group>,
  declareView: { ...declaring, wait: flag },
  declareFold: declaring,
  declareUpcaster: declaring,
  declareSchema: declaring,
  "a schema": { type: text, version: number, category: text, schema: any } satisfies Known<Schema>,
};

const related = { id: text, correlationId: text, causationId: text };
const guard = { stream: text, expect: any, unlessHas: texts };
const event = {
  ...{ type: text, data: any, metadata: any, tags: texts, schema: number },
  ...{ contentType: text, occurred: any, ...guard, ...related },
} satisfies Known<NewEvent>;
const change = { ...related, requirePending: flag };

/** The fields of the parts of an append. */
export const fieldsOf = {
  event,
  /** The node copies an event that was read. */
  stored: {
    ...{ ...event, revision: number, position: number, time: any, actor: text },
    ...{ erased: flag, storedType: text, fault: any, invalid: any },
  } satisfies Known<Recorded>,
  /** The conditions that `schedule` shows have `check`. */
  onStream: { ...guard, check: flag },
  onQuery: { ...scope, failIfEventsMatch: query, after: number, history: text },
  schedule: {
    ...{ ...change, schedule: text, events: list, conditions: list, due: any },
    ...{ every: any, cron: text, timeZone: text, until: any, catchUp: text },
  } satisfies Known<RecurringSchedule>,
  reschedule: { ...change, reschedule: text, due: any },
  cancel: { ...change, cancel: text },
};

// Without the compiler, a misspelt option would be ignored silently.

import type { AppendOptions, Target } from "./append.js";
import type { DecideOptions } from "./decide.js";
import type { EraseOptions, EraseTarget, ErasuresOptions } from "./erase.js";
import type { FirnOptions } from "./firn.js";
import type { FollowOptions } from "./follow.js";
import type { OutstandingOptions } from "./outstanding.js";
import type { ReadOptions, StateOptions, StreamsOptions } from "./read.js";
import type { RedeliverOptions } from "./redeliver.js";
import type { SchedulesOptions } from "./schedules.js";
import { areAlike } from "./spelling.js";
import type { SqlOptions } from "./sql.js";
import type { TransportOptions } from "./transport.js";
import { type FirnWarning, warnOnConsole, warnOnce } from "./warnings.js";
import type { WorkOptions } from "./work.js";

/** The names of all options of a type. The compiler notices one that is missing. */
export type Known<T> = Record<T extends unknown ? keyof T : never, 1>;

const call = { signal: 1, timeout: 1 } as const;
const consistency = { ...call, waitFor: 1, local: 1 } as const;
const asOf = { ...consistency, at: 1 } as const;
const expecting = { ...call, expect: 1 } as const;
const appending = { ...call, commandId: 1, causedBy: 1 } as const;
const scope = { stream: 1, category: 1, prefix: 1, query: 1 } as const;
const selection = { ...scope, types: 1, typePrefixes: 1, tags: 1, raw: 1, system: 1 } as const;
const paged = { from: 1, pageSize: 1 } as const;
const watch = { ...consistency, shape: 1, strict: 1, failOnWarning: 1 } as const;

export const transportOptions: Known<TransportOptions> = {
  token: 1,
  clusterId: 1,
  fetch: 1,
  timeout: 1,
  onRetry: 1,
  onWarning: 1,
};

/** The options of the client's calls. */
export const optionsOf = {
  "new Firn": { ...transportOptions, events: 1, tracing: 1 } satisfies Known<FirnOptions>,
  append: { ...appending, stream: 1, expect: 1 } satisfies Known<AppendOptions & Target>,
  decide: {
    ...appending,
    ...scope,
    commandInput: 1,
    conflictsWith: 1,
    tries: 1,
  } satisfies Known<DecideOptions>,
  read: {
    ...selection,
    ...asOf,
    ...paged,
    id: 1,
    correlation: 1,
    causation: 1,
    backwards: 1,
    limit: 1,
  } satisfies Known<ReadOptions>,
  follow: {
    ...selection,
    ...call,
    ...paged,
    checkpoint: 1,
    checkpointTime: 1,
    strict: 1,
    erasures: 1,
  } satisfies Known<FollowOptions & { erasures: boolean }>,
  work: { concurrency: 1, batch: 1, signal: 1, strict: 1, onError: 1 } satisfies Known<WorkOptions>,
  outstanding: { ...call, from: 1, count: 1 } satisfies Known<OutstandingOptions>,
  redeliver: {
    ...call,
    ids: 1,
    streams: 1,
    types: 1,
    from: 1,
    to: 1,
    where: 1,
    through: 1,
    dryRun: 1,
  } satisfies Known<RedeliverOptions>,
  state: { ...asOf, fold: 1, occurred: 1, orInitial: 1, shape: 1, extra: 1 } satisfies Known<
    StateOptions<unknown>
  >,
  head: asOf,
  stream: asOf,
  streams: {
    ...asOf,
    prefix: 1,
    category: 1,
    tags: 1,
    query: 1,
    system: 1,
    pageSize: 1,
  } satisfies Known<StreamsOptions>,
  sql: { ...watch, at: 1 } satisfies Known<SqlOptions>,
  watch,
  delete: expecting,
  tombstone: expecting,
  snapshots: call,
  truncate: { ...expecting, before: 1 },
  setLimits: call,
  erase: {
    ...call,
    dryRun: 1,
    purge: 1,
    force: 1,
    acceptFindings: 1,
    commandId: 1,
  } satisfies Known<EraseOptions>,
  "the target of erase": {
    stream: 1,
    subject: 1,
    prefix: 1,
    streamPrefixes: 1,
  } satisfies Known<EraseTarget>,
  erasures: { ...consistency, pageSize: 1 } satisfies Known<ErasuresOptions>,
  schedule: call,
  schedules: {
    ...consistency,
    state: 1,
    prefix: 1,
    dueBy: 1,
    byKey: 1,
    pageSize: 1,
  } satisfies Known<SchedulesOptions>,
  declareGroup: call,
  declareView: { ...call, wait: 1 },
  declareFold: call,
  declareUpcaster: call,
  declareSchema: call,
};

/** What other libraries call some options, in lower case. */
const otherNames: Record<string, string[]> = {
  at: ["asof", "position", "time", "timestamp", "revision", "version"],
  expect: ["revision", "version", "streamstate"],
  commandId: ["id", "idempotencykey", "requestid"],
  commandInput: ["input"],
  signal: ["abortsignal"],
  limit: ["maxcount", "count", "max"],
  backwards: ["direction", "reverse"],
  concurrency: ["parallel"],
  tries: ["retries", "attempts"],
};

const onConsole = warnOnConsole();

/** Warns once of each option that a call does not know. */
export function checkOptions(
  owner: string,
  options: unknown,
  known: object,
  warn: (warning: FirnWarning) => void = onConsole,
): void {
  if (typeof options !== "object" || options === null) return;
  for (const name of Object.keys(options)) {
    if (Object.hasOwn(known, name) || Reflect.get(options, name) === undefined) continue;
    const names = Object.keys(known);
    const meant = likelyMeant(name, names);
    const advice = meant ? `did you mean "${meant}"?` : `it takes ${names.join(", ")}`;
    const message = `${owner} ignores the unknown option ${JSON.stringify(name)}; ${advice}`;
    warnOnce(warn, { kind: "unknown_option", message });
  }
}

function likelyMeant(given: string, names: string[]): string | undefined {
  const lower = given.toLowerCase().replaceAll("_", "");
  const beginsAlike = (name: string) =>
    name.length > 3 && lower.length > 3 && (lower.startsWith(name) || name.startsWith(lower));
  return (
    names.find((name) => areAlike(name, given)) ??
    names.find((name) => otherNames[name]?.includes(lower)) ??
    names.find((name) => beginsAlike(name.toLowerCase()))
  );
}

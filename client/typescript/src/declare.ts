import {
  AlreadyExistsError,
  FirnError,
  InvalidError,
  isKind,
  NotFoundError,
  TimeoutError,
} from "./errors.js";
import { stringifyJson } from "./json.js";
import { refuseRevision } from "./read.js";
import { backOff, formatDuration, formatPoint, millis, pause } from "./time.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Duration, Point, Position, Query } from "./types.js";
import { refuseEmpty, segment, snakeCase, type Wire } from "./wire.js";

/** A definition as YAML text, or as an object with the same members. An object needs no name. */
export type Source = string | Record<string, unknown>;

export interface Declared {
  name: string;
  version: number;
  position: Position;
  /** This call made the version. */
  changed: boolean;
}

export interface DeclareOptions extends CallOptions {
  /** The names of the harmful findings and likely mistakes that a new source may have. */
  accept?: readonly string[];
}

export interface Schema {
  type: string;
  version: number;
  category?: string;
  schema: object;
}

/** `declareGroup` never changes what a group follows. Without a stream or category it follows all. */
export interface Group<N extends string = string> {
  stream?: string;
  category?: string;
  types?: readonly N[];
  typePrefixes?: readonly string[];
  streamPrefixes?: readonly string[];
  query?: Query<N>;
  /** Counts only when the group is created. */
  from?: Point;
  ordered?: boolean;
  onPark?: "stop" | "continue";
  maxAttempts?: number;
  inFlightMax?: number;
  lease?: Duration;
  retryMin?: Duration;
  retryMax?: Duration;
  /** Also deliver the `$erased` events of the streams that it follows. */
  erasures?: boolean;
  /** Are delivered even while their stream waits for a parked event. `[]` clears them. */
  bypassTypes?: readonly N[];
  /** The most deliveries to all workers together, such as `"5/s"`. `"none"` removes the limit. */
  rate?: `${number}/${string}` | "none";
  /** The most unsettled deliveries of all workers together. 0 removes the limit. */
  concurrency?: number;
  /** What happens to events that are deleted, truncated or expired before they are handled. */
  hidden?: "deliver" | "skip";
  /** How long scavenges leave those events for the group. */
  hold?: Duration;
}

type Kind = "view" | "fold" | "upcaster" | "schema";
type Definition = Omit<Declared, "changed"> & { source: string; group?: Wire };

type History = { definitions: Definition[]; managed?: boolean };

const triesMax = 10;

/** A name that was never defined has no versions. */
function historyOf(transport: Transport, path: string, options: CallOptions): Promise<History> {
  return transport.send<History>({ path: `${path}/versions` }, options).catch((error) => {
    if (!(error instanceof NotFoundError)) throw error;
    return { definitions: [] };
  });
}

function managedError(kind: string, name: string) {
  return new AlreadyExistsError(
    `firn apply manages the ${kind} ${name}, and no version of it is like this one; change its file instead, and remove this declaration`,
  );
}

/** `awaited` is the first version of a view that will do. There is none if it is deleted. */
export async function declare(
  transport: Transport,
  kind: Kind,
  name: string,
  given: Source,
  { accept, ...options }: DeclareOptions,
): Promise<{ declared: Declared; awaited?: Definition | undefined }> {
  const path = `definitions/${kind}s/${segment(name)}`;
  const source = typeof given === "string" ? given : stringifyJson({ [kind]: name, ...given });
  const result = ({ version, position }: Definition, changed: boolean, awaited?: Definition) => ({
    declared: { name, version, position, changed },
    awaited,
  });
  for (let tries = 1; ; tries++) {
    const { definitions, managed } = await historyOf(transport, path, options);
    const latest = definitions.at(-1);
    // A version that repeats the text of the one before it is no reason to wait.
    const same = definitions
      .filter((d, i) => d.source === source && definitions[i - 1]?.source !== source)
      .at(-1);
    if (latest && same && source) return result(latest, false, latest.source ? same : undefined);
    if (managed) throw managedError(kind, name);
    try {
      // The expectation keeps processes that start together from making a version each.
      const body = { source, expect: latest?.source ? latest.version : "none", accept };
      const call = { method: "PUT", path, body, long: true };
      const made = await transport.change<Definition>(call, options);
      return result(made, true, made);
    } catch (error) {
      const raced = isKind(error, "conflict", "already-exists", "not-found");
      if (accept && error instanceof InvalidError && !error.unaccepted) {
        accept = undefined; // a node of 0.6 has no plan, and refuses the field
      } else if (!raced || tries >= triesMax) throw error;
      await backOff(tries, options.signal);
    }
  }
}

/** Returns once every node that answers serves this version of the view, or a later one. */
export async function awaitView(transport: Transport, view: Definition, options: CallOptions) {
  const { signal, timeout = Number.POSITIVE_INFINITY } = options;
  const deadline = performance.now() + timeout;
  type Views = { views: { name: string; version: number; trouble?: string }[] };
  const call = { path: "views", params: { "wait-for": view.position } };
  for (;;) {
    const token = transport.token;
    const others = transport.nodes.all.map(async (address) => {
      if (!(await transport.nodes.trusts(transport.probe, address))) return undefined;
      return transport.attempt<Views>(address, call, 1000, signal).catch(() => undefined);
    });
    const answers = await Promise.all([transport.send<Views>(call, options), ...others]);
    if (transport.token !== token) continue; // the other nodes may have refused the old one
    const states = answers.flatMap((a) => a?.views.filter((v) => v.name === view.name) ?? []);
    const building = states.filter((state) => state.version < view.version);
    if (states.length > 0 && building.length === 0) return;
    const trouble = building.find((state) => state.trouble)?.trouble;
    if (trouble) throw new FirnError(`the view ${view.name} makes no progress: ${trouble}`);
    if (performance.now() >= deadline) {
      throw new TimeoutError(`the view ${view.name} is not built after ${timeout} ms; wait longer`);
    }
    await pause(100, signal);
  }
}

export async function declareGroup(
  transport: Transport,
  name: string,
  group: Group,
  options: CallOptions,
): Promise<void> {
  const path = `groups/${segment(name)}`;
  const { stream, category, types, typePrefixes, streamPrefixes, query, from, ...rest } = group;
  refuseRevision(from, stream);
  refuseEmpty({ types, typePrefixes, streamPrefixes });
  const all = (stream === undefined && category === undefined) || undefined;
  const selection = snakeCase({
    ...{ stream, category, all, types, typePrefixes, streamPrefixes },
    query: query && { items: query },
  });
  const settings = snakeCase(rest);
  for (const key of durations) settings[key] = formatDuration(settings[key] as Duration);
  const otherSelectionOf = (stored: Wire) =>
    Object.entries(selection).find(([key, value]) => canonical(value) !== canonical(stored[key]));
  const fits = (stored: Wire) =>
    !otherSelectionOf(stored) &&
    Object.entries(settings).every(([key, value]) => {
      if (value === undefined) return true;
      if (durations.includes(key)) return millis(value) === millis(stored[key]);
      if (Array.isArray(value)) return canonical(value) === canonical(stored[key]);
      if (key === "rate") return rateOf(value) === rateOf(stored[key] ?? "none");
      return (value || false) === (stored[key] ?? false);
    });
  const { definitions, managed } = await historyOf(transport, path, options);
  if (managed) {
    const had = definitions.flatMap(({ group }) => (group ? [group] : [])); // 0.6 shows none
    if (had.length > 0 && !had.some(fits)) throw managedError("group", name);
    return;
  }
  try {
    const body = { name, ...selection, ...settings, from: formatPoint(from, "lower") };
    await transport.change({ path: "groups", body, points: [from] }, options);
    return;
  } catch (error) {
    if (!(error instanceof AlreadyExistsError)) throw error;
  }

  const stored = (await transport.send<{ group: Wire }>({ path }, options)).group;
  if (fits(stored)) return;
  const otherSelection = otherSelectionOf(stored);
  if (otherSelection) {
    const [key, value] = otherSelection;
    throw new AlreadyExistsError(
      `the group ${name} exists with ${key} ${JSON.stringify(stored[key] ?? null)}, not ${JSON.stringify(value ?? null)}; change that with firn apply or firn group update, which keep its progress`,
    );
  }
  await transport.send({ method: "PATCH", path, body: settings, ids: [] }, options);
}

const durations = ["lease", "retry_min", "retry_max", "hold"];

/** A node normalises the period: 5/1s is 5/s. */
function rateOf(text: unknown): string {
  const [events, period = ""] = String(text).split("/");
  return `${events}/${millis(period.replace(/^\D/, "1$&"))}`;
}

/** Returns text that is equal for values that differ only in order and in empty members. */
function canonical(value: unknown): string {
  if (!value) return "";
  if (typeof value !== "object") return JSON.stringify(value);
  const parts = Array.isArray(value)
    ? value.map(canonical)
    : Object.entries(value).map(([key, item]) => canonical(item) && `${key}:${canonical(item)}`);
  const text = [...new Set(parts)].filter(Boolean).sort().join();
  return text && `(${text})`;
}

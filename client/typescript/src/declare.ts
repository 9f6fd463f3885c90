import {
  AlreadyExistsError,
  ConflictError,
  FirnError,
  NotFoundError,
  TimeoutError,
} from "./errors.js";
import { stringifyJson } from "./json.js";
import { refuseRevision } from "./read.js";
import { backOff, formatDuration, formatPoint, pause } from "./time.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Duration, Point, Position, Query } from "./types.js";
import { segment, snakeCase, type Wire } from "./wire.js";

/** A definition as YAML text, or as an object with the same members. An object needs no name. */
export type Source = string | Record<string, unknown>;

export interface Declared {
  name: string;
  version: number;
  position: Position;
  /** This call made the version. */
  changed: boolean;
}

export interface Schema {
  type: string;
  version: number;
  category?: string;
  schema: object;
}

/** What a group follows is fixed once it exists. Without a stream or category it follows all. */
export interface Group {
  stream?: string;
  category?: string;
  types?: readonly string[];
  typePrefixes?: readonly string[];
  streamPrefixes?: readonly string[];
  query?: Query;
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
}

type Kind = "view" | "fold" | "upcaster" | "schema";
type Definition = Omit<Declared, "changed"> & { source: string };

const triesMax = 10;

export async function declare(
  transport: Transport,
  kind: Kind,
  name: string,
  given: Source,
  options: CallOptions,
): Promise<Declared> {
  const path = `definitions/${kind}s/${segment(name)}`;
  const source = typeof given === "string" ? given : stringifyJson({ [kind]: name, ...given });
  for (let tries = 1; ; tries++) {
    const stored = await transport.send<Definition>({ path }, options).catch((error) => {
      if (!(error instanceof NotFoundError)) throw error;
    });
    if (stored?.source === source) {
      return { name, version: stored.version, position: stored.position, changed: false };
    }
    try {
      // The expectation keeps processes that start together from making a version each.
      const call = { method: "PUT", path, body: { source, expect: stored?.version ?? "none" } };
      const { version, position } = await transport.change<Definition>(call, options);
      return { name, version, position, changed: true };
    } catch (error) {
      const raced = error instanceof ConflictError || error instanceof AlreadyExistsError;
      if (!raced || tries === triesMax) throw error;
      await backOff(tries, options.signal);
    }
  }
}

/** Returns once every node that answers serves this version of the view, or a later one. */
export async function awaitView(transport: Transport, view: Declared, options: CallOptions) {
  const { signal, timeout = Number.POSITIVE_INFINITY } = options;
  const deadline = performance.now() + timeout;
  type Views = { views: { name: string; version: number; trouble?: string }[] };
  const call = { path: "views", params: { "wait-for": view.position } };
  for (;;) {
    const others = transport.nodes.all.map(async (address) => {
      if (!(await transport.nodes.trusts(address))) return undefined;
      return transport.attempt<Views>(address, call, 1000, signal).catch(() => undefined);
    });
    const answers = await Promise.all([transport.send<Views>(call, options), ...others]);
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
  const all = (stream === undefined && category === undefined) || undefined;
  const selection = snakeCase({
    ...{ stream, category, all, types, typePrefixes, streamPrefixes },
    query: query && { items: query },
  });
  const settings = snakeCase(rest);
  for (const key of durations) settings[key] = formatDuration(settings[key] as Duration);
  try {
    const body = { name, ...selection, ...settings, from: formatPoint(from, "lower") };
    await transport.change({ path: "groups", body }, options);
    return;
  } catch (error) {
    if (!(error instanceof AlreadyExistsError)) throw error;
  }

  const stored = (await transport.send<{ group: Wire }>({ path }, options)).group;
  for (const [key, value] of Object.entries(selection)) {
    if (canonical(value) !== canonical(stored[key])) {
      throw new AlreadyExistsError(
        `the group ${name} exists with ${key} ${JSON.stringify(stored[key] ?? null)}, not ${JSON.stringify(value ?? null)}; what a group follows is fixed, so choose a new name`,
      );
    }
  }
  const differs = ([key, value]: [string, unknown]) => {
    if (value === undefined) return false;
    if (durations.includes(key)) return millis(value) !== millis(stored[key]);
    return value !== (stored[key] ?? false);
  };
  if (Object.entries(settings).some(differs)) {
    await transport.send({ method: "PATCH", path, body: settings, ids: [] }, options);
  }
}

const durations = ["lease", "retry_min", "retry_max"];
const unitMs: Record<string, number> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5 };

function millis(duration: unknown): number {
  let sum = 0;
  for (const [, count, unit] of String(duration).matchAll(/([\d.]+)([a-zµ]+)/g)) {
    sum += Number(count) * (unitMs[unit ?? ""] ?? Number.NaN);
  }
  return Math.round(sum);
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

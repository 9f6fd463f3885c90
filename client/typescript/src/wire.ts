// The API writes snake_case and text; this package has camelCase, Dates and bytes.

import { InvalidError } from "./errors.js";
import { exactDate, formatPoint } from "./time.js";
import type { AsOf, Query, Recorded, Selection } from "./types.js";

export type Wire = Record<string, unknown>;

const usersOwn = new Set(["data", "metadata", "state"]);
const times = new Set([
  "time",
  "checkpoint_time",
  "as_of_time",
  "occurred",
  "due",
  "last_due",
  "until",
  "first_time",
  "last_time",
  "requested",
  "finished",
  "backups_until",
]);

/** How a field of the API is converted. */
interface Conversion {
  kind: "own" | "time" | "bytes" | "query" | "nested";
  name: string;
}

const conversions = new Map<string, Conversion>();
const conversionsMax = 1000; // the API has fewer names

function conversionOf(key: string): Conversion {
  let conversion = conversions.get(key);
  if (conversion) return conversion;
  if (usersOwn.has(key)) conversion = { kind: "own", name: key };
  else if (times.has(key)) conversion = { kind: "time", name: camelCase(key) };
  else if (key.endsWith("_base64"))
    conversion = { kind: "bytes", name: key.replace("_base64", "") };
  else if (key === "failIfEventsMatch") conversion = { kind: "query", name: key };
  else conversion = { kind: "nested", name: camelCase(key) };
  if (conversions.size < conversionsMax) conversions.set(key, conversion);
  return conversion;
}

/** Converts an answer. The user's own JSON in it stays as it is, and is not copied. */
export function decode<T>(value: unknown): T {
  if (typeof value !== "object" || value === null) return value as T;
  return (Array.isArray(value) ? value.map(decode) : decodeInto({}, value as Wire)) as T;
}

/** Adds the converted fields of an answer to their defaults. */
export function decodeInto<T>(result: Wire, wire: Wire): T {
  for (const key of Object.keys(wire)) decodeField(result, key, wire[key]);
  return result as T;
}

function decodeField(result: Wire, key: string, item: unknown): void {
  const { kind, name } = conversionOf(key);
  if (kind === "nested") result[name] = decode(item);
  else if (kind === "own") result[name] ??= item;
  else if (kind === "bytes") result[name] = fromBase64(item as string);
  else if (kind === "query") result[name] = (item as Wire).items;
  else {
    result[name] = exactDate(item as string);
    // Programs may have come to read `first_time` and its like, so times keep the API's name too.
    result[key] = result[name];
  }
}

function camelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
}

/** Like `decode`. Storing the fields of every event by their names is several times faster. */
export function decodeEvent(wire: Wire): Recorded {
  const event: Wire = {};
  event.tags = [];
  for (const key of Object.keys(wire)) {
    if (key === "stream") event.stream = wire.stream;
    else if (key === "revision") event.revision = wire.revision;
    else if (key === "position") event.position = wire.position;
    else if (key === "id") event.id = wire.id;
    else if (key === "type") event.type = wire.type;
    else if (key === "schema") event.schema = wire.schema;
    else if (key === "time") event.time = exactDate(wire.time as string);
    else if (key === "data") event.data ??= wire.data;
    else if (key === "metadata") event.metadata ??= wire.metadata;
    else decodeField(event, key, wire[key]);
  }
  return event as unknown as Recorded;
}

/** Renames the fields of an object, or returns it if none needs that. */
export function snakeCase(value: object): Wire {
  if (Object.keys(value).every((key) => key === key.toLowerCase())) return value as Wire;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      key.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
      item,
    ]),
  );
}

export function fromBase64(text: string): Uint8Array {
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

export function asOfParams({ at, waitFor, local }: AsOf): Wire {
  return { at: formatPoint(at, "upper"), "wait-for": positionOf(waitFor), local };
}

export function positionOf(waitFor: AsOf["waitFor"]): number | undefined {
  if (waitFor !== undefined && typeof waitFor.position !== "number") {
    throw new InvalidError(`waitFor is ${waitFor}; pass an append's result, or { position }`);
  }
  return waitFor?.position || undefined;
}

export function queryParam(query: Query | undefined): string | undefined {
  return query && JSON.stringify({ items: query });
}

/** An empty filter must not come to mean everything. */
export function refuseEmpty(filters: Record<string, string | readonly string[] | undefined>): void {
  for (const [name, value] of Object.entries(filters)) {
    if (value?.length === 0) throw new InvalidError(`${name} is empty; pass a value, or omit it`);
  }
}

export function selectionParams(selection: Selection): Wire {
  const { stream, category, prefix, types, typePrefixes, tags, query, raw, system } = selection;
  refuseEmpty({ stream, category, types, typePrefixes, tags });
  return {
    stream,
    category,
    raw,
    system,
    "stream-prefix": prefix,
    "type-prefix": typePrefixes,
    types: types?.map((type) => (/[,"]/.test(type) ? `"${type.replaceAll('"', '""')}"` : type)),
    tag: tags,
    query: queryParam(query),
  };
}

/** Returns a name as a part of a path. */
export function segment(name: string): string {
  if (/^\.{0,2}$/.test(name)) {
    throw new InvalidError(`the name "${name}" cannot be part of a URL; choose another`);
  }
  return encodeURIComponent(name);
}

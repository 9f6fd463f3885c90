// The API writes snake_case and text; this package has camelCase, Dates and bytes.

import { InvalidError } from "./errors.js";
import { exactDate, formatPoint } from "./time.js";
import type { AsOf, Query, Recorded, Selection } from "./types.js";

export type Wire = Record<string, unknown>;

const usersOwn = new Set(["data", "metadata", "state"]);
const times = new Set([
  "time",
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

/** Converts an answer. The user's own JSON in it stays as it is. */
export function decode<T>(value: unknown): T {
  if (Array.isArray(value)) return value.map(decode) as T;
  if (typeof value !== "object" || value === null) return value as T;
  const result: Wire = {};
  for (const [key, item] of Object.entries(value)) {
    if (usersOwn.has(key)) result[key] ??= item;
    else if (times.has(key)) result[camelCase(key)] = exactDate(item);
    else if (key.endsWith("_base64")) result[key.replace("_base64", "")] = fromBase64(item);
    else if (key === "failIfEventsMatch") result[key] = item.items;
    else result[camelCase(key)] = decode(item);
    // Programs may have come to read `first_time` and its like, so times keep the API's name too.
    if (times.has(key)) result[key] = result[camelCase(key)];
  }
  return result as T;
}

function camelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
}

export function decodeEvent(event: Wire): Recorded {
  return decode({ tags: [], ...event });
}

/** Renames the members of an object. It keeps unknown ones, so that the node refuses them. */
export function snakeCase(value: object): Wire {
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

// Checks and copies what a call was given, before the call returns. A misspelt option must not be
// ignored, and the caller may reuse its objects at once.

import { InvalidError } from "./errors.js";
import { isObject } from "./json.js";
import { areAlike } from "./spelling.js";
import { copyDate } from "./time.js";

/** Returns the value to keep for an option, or throws. */
type Kind = (value: unknown, name: string, owner: string) => unknown;

/** The kinds of all options of a type. The compiler notices one that is missing. */
export type Known<T> = Record<T extends unknown ? keyof T : never, Kind>;

function kind(expected: string, fits: (value: unknown) => boolean): Kind {
  return (value, name, owner) => {
    if (fits(value)) return Array.isArray(value) ? value.slice() : value;
    throw new InvalidError(`${owner} has ${describe(value)} as ${name}; pass ${expected}`);
  };
}

/** It quotes no text, which may be a token. */
function describe(value: unknown): string {
  if (value === null || value === undefined || typeof value === "number") return String(value);
  if (typeof value !== "object") return `a ${typeof value}`;
  return Array.isArray(value) ? "an array" : `an instance of ${value.constructor?.name}`;
}

const isText = (value: unknown) => typeof value === "string";

export const flag = kind("true or false", (value) => typeof value === "boolean");
export const number = kind(
  "a number",
  (value) => typeof value === "number" && !Number.isNaN(value),
);
export const text = kind("a string", isText);
export const texts = kind("an array of strings", (all) => Array.isArray(all) && all.every(isText));
export const list = kind("an array", Array.isArray);
export const callback = kind("a function", (value) => typeof value === "function");
export const signal = kind("an AbortSignal", (value) => "aborted" in Object(value));
export const object = kind("an object", isObject);

/** What uses the value checks it. Only a Date is copied. */
export const any: Kind = (value) => (value instanceof Date ? copyDate(value) : value);

/** It may be an event or a result, with many other fields, also ones that are not enumerable. */
export const point: Kind = (value, name, owner) => {
  const units = ["position", "revision"].filter((unit) => unit in Object(value));
  if (units.length === 0) return any(value, name, owner);
  const fields = [...units, ...Object.getOwnPropertyNames(value)];
  return Object.fromEntries(fields.map((f) => [f, any(Object(value)[f], name, owner)]));
};

export const query: Kind = (value, name, owner) =>
  (list(value, name, owner) as unknown[]).map((item) =>
    checked(`an item of ${name}`, item, { types: texts, tags: texts, all: flag }),
  );

/** Returns a copy of options. One that is `undefined` counts as absent, whatever its name. */
export function checked<T>(
  owner: string,
  options: T,
  known: Record<string, Kind>,
  hints: string[] = [],
): T {
  if (!isObject(options)) {
    throw new InvalidError(`${owner} got ${describe(options)} in place of an object; pass one`);
  }
  const names = Object.keys(options);
  if (Object.getPrototypeOf(options) !== Object.prototype) {
    names.push(...Object.keys(known).filter((name) => name in options)); // getters and methods
  }
  const copy: Record<string, unknown> = {};
  for (const name of names) {
    const value = options[name];
    const capture = Object.hasOwn(known, name) ? known[name] : undefined;
    if (capture) copy[name] = value === undefined ? value : capture(value, name, owner);
    else if (value !== undefined)
      throw unknownOption(owner, name, [...hints, ...Object.keys(known)]);
  }
  return copy as T;
}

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

function unknownOption(owner: string, given: string, names: string[]): InvalidError {
  const lower = given.toLowerCase().replaceAll("_", "");
  const beginsAlike = (name: string) =>
    name.length > 3 && lower.length > 3 && (lower.startsWith(name) || name.startsWith(lower));
  const meant =
    names.find((name) => areAlike(name, given)) ??
    names.find((name) => otherNames[name]?.includes(lower)) ??
    names.find((name) => beginsAlike(name.toLowerCase()));
  const advice = meant ? `did you mean "${meant}"?` : `it takes ${names.join(", ")}`;
  return new InvalidError(`${owner} has no option ${JSON.stringify(given)}; ${advice}`);
}

/** Copies arrays, plain objects, Dates and bytes at any depth. Other instances are shared. */
export function copyOf<T>(value: T): T {
  if (value instanceof Date) return copyDate(value) as T;
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value) as T;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copyOf(item)])) as T;
}

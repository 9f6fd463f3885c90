// JSON whose numbers keep their digits. Such numbers pass through JSON as placeholders: a reviver
// would overflow the stack on deep events, and some browsers lack JSON.rawJSON.

import { InvalidError } from "./errors.js";
import { newId } from "./ids.js";
import { findFragileNumbers } from "./number-scan.js";
import { formatTime } from "./time.js";

export type Json =
  null | boolean | string | number | bigint | Decimal | Json[] | { [key: string]: Json };

const decimalText = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** A number with exactly these digits, like `100.10`. Compute with a library for decimals. */
export class Decimal {
  readonly digits: string;

  constructor(value: string | number | bigint | Decimal) {
    this.digits = String(value);
    if (!decimalText.test(this.digits)) {
      throw new InvalidError(
        `${JSON.stringify(this.digits)} is not a valid number; write it like 100.10`,
      );
    }
  }

  toString(): string {
    return this.digits;
  }

  toJSON(): string {
    return this.digits;
  }

  /** The package pg sends this as a parameter. */
  toPostgres(): string {
    return this.digits;
  }

  /** The nearest `number`. */
  valueOf(): number {
    return Number(this.digits);
  }
}

export function isDecimalText(value: unknown): value is string {
  return typeof value === "string" && decimalText.test(value);
}

/** Reports whether a parsed value is a JSON object. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return isContainer(value) && Object.prototype.toString.call(value) === "[object Object]";
}

/** Like an assignment, except that the name __proto__ does not set the prototype. */
export function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== "__proto__") object[name] = value;
  else Object.defineProperty(object, name, { value, ...asAssigned });
}

const asAssigned = { enumerable: true, writable: true, configurable: true };
const integer = /^-?[1-9]\d*$/;
// The n-th fragile number is parsed as n times this. All numbers that remain are smaller.
const placeholderUnit = 1e16;

/** Like `JSON.parse`, but a number that would change becomes a `bigint` or a `Decimal`. */
export function parseJson(text: string): Json {
  const bounds = findFragileNumbers(text);
  if (bounds.length === 0) return JSON.parse(text);
  const numbers: string[] = [];
  let replaced = "";
  let end = 0;
  for (let i = 0; i < bounds.length; i += 2) {
    const start = bounds[i] as number;
    replaced += text.slice(end, start);
    end = bounds[i + 1] as number;
    replaced += `${numbers.push(text.slice(start, end))}e16`;
  }
  return restoreNumbers(JSON.parse(replaced + text.slice(end)), numbers);
}

/** It does not recurse, for the sake of deep events. */
function restoreNumbers(value: Json, numbers: string[]): Json {
  const root = { value };
  const pending: Record<string, Json>[] = [root];
  let left = numbers.length;
  for (let holder = pending.pop(); holder && left > 0; holder = pending.pop()) {
    for (const key in holder) {
      const item = holder[key];
      if (typeof item === "object") {
        if (item && Object.hasOwn(holder, key)) pending.push(item as Record<string, Json>);
      } else if (
        typeof item === "number" &&
        item >= placeholderUnit &&
        Object.hasOwn(holder, key)
      ) {
        holder[key] = exactValue(numbers[Math.round(item / placeholderUnit) - 1] as string);
        left--;
      }
    }
  }
  return root.value;
}

function exactValue(slice: string): number | bigint | Decimal {
  // In V8 a slice of 13 characters or more would keep the whole page in memory.
  const digits: string = slice.length < 13 ? slice : JSON.parse(`"${slice}"`);
  const isAmount = digits.endsWith("0") && digits.includes(".") && !digits.includes("e");
  if (isAmount) return new Decimal(digits); // the usual case, as in 19.90
  const value = Number(digits);
  if (integer.test(digits)) return Number.isSafeInteger(value) ? value : BigInt(digits);
  return String(value) === digits ? value : new Decimal(digits);
}

/** Yields all objects and arrays. A reviver or replacer recurses, which deep events would overflow. */
function* containers(root: object): Generator<Record<string, unknown>> {
  const pending = [root];
  for (let holder = pending.pop(); holder; holder = pending.pop()) {
    for (const value of Object.values(holder)) if (isContainer(value)) pending.push(value);
    yield holder as Record<string, unknown>;
  }
}

function isContainer(value: unknown): value is object {
  return typeof value === "object" && value !== null && !(value instanceof Decimal);
}

/** Returns a text by which parsed JSON of any depth can be compared. */
export function comparable(root: object): string {
  let text = "";
  for (const holder of containers(root)) {
    text += Array.isArray(holder) ? "[" : "{";
    for (const [key, value] of Object.entries(holder)) {
      text += JSON.stringify([key, typeof value, isContainer(value) ? "" : String(value)]);
    }
  }
  return text;
}

/** Exact numbers are written as strings with a random prefix, which never leaves the process. */
let marking: { prefix: string; marked: RegExp } | undefined;

function newMarking() {
  const prefix = newId();
  return { prefix, marked: new RegExp(`"${prefix}([^"]+)"`, "g") };
}

/** `JSON.stringify` leaves out their content. */
const opaque = [Map, Set, ArrayBuffer, Promise, RegExp, Error, Blob];

/** Like `JSON.stringify`, with `bigint` and `Decimal`. It refuses what JSON would lose. */
export function stringifyJson(value: unknown): string {
  return stringify(value, { allowsBytes: false });
}

/** Bytes become an object such as `{"0":1}`, which is only good for comparing them. */
export function stringify(value: unknown, { allowsBytes }: { allowsBytes: boolean }): string {
  if (isPlain(value, 0)) return JSON.stringify(value);
  marking ??= newMarking();
  const { prefix, marked } = marking;
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, converted) {
    const item = this[key];
    if (typeof item === "bigint" || item instanceof Decimal) return `${prefix}${item}`;
    if (item instanceof Date) return formatTime(item);
    const notFinite = typeof converted === "number" && !Number.isFinite(converted);
    if (!notFinite && !isContainer(converted)) return converted;
    const isBytes = !allowsBytes && ArrayBuffer.isView(converted);
    if (notFinite || isBytes || opaque.some((type) => converted instanceof type)) {
      const what = notFinite ? item : `an instance of ${converted.constructor.name}`;
      throw new InvalidError(
        `${key ? JSON.stringify(key) : "the value"} is ${what}, which JSON cannot hold; pass a finite number, a string, an array or a plain object`,
      );
    }
    return converted;
  });
  if (text === undefined) throw new InvalidError(`JSON cannot hold a ${typeof value}; pass data`);
  return text.replace(marked, "$1");
}

const plainDepthMax = 64; // it also ends the search in a cycle

/** Reports whether `JSON.stringify` needs no replacer, with which it is several times slower. */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (value === undefined) return depth > 0;
  if (typeof value !== "object" || depth > plainDepthMax || "toJSON" in value) return false;
  if (Array.isArray(value)) return value.every((item) => isPlain(item, depth + 1));
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value) {
    if (!isPlain((value as Record<string, unknown>)[key], depth + 1)) return false;
  }
  return true;
}

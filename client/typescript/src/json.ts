// JSON whose numbers keep their digits. Node.js 20 gives neither a reviver the source text nor a
// replacer raw output, so such numbers pass through JSON as strings with a random prefix.

import { InvalidError } from "./errors.js";
import { newId } from "./ids.js";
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

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const integer = /^-?[1-9]\d*$/;

/** Like `JSON.parse`, but a number that would change becomes a `bigint` or a `Decimal`. */
export function parseJson(text: string): Json {
  let prefix = "";
  const quoted = text.replace(stringOrNumber, (token) => {
    if (token.startsWith('"') || fitsNumber(token)) return token;
    prefix ||= newId();
    return `"${prefix}${token}"`;
  });
  if (!prefix) return JSON.parse(text);
  const root: { value: Json } = { value: JSON.parse(quoted) };
  for (const holder of containers(root)) {
    for (const [key, value] of Object.entries(holder)) {
      if (typeof value !== "string" || !value.startsWith(prefix)) continue;
      const digits = value.slice(prefix.length);
      holder[key] = integer.test(digits) ? BigInt(digits) : new Decimal(digits);
    }
  }
  return root.value;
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

function fitsNumber(digits: string): boolean {
  const value = Number(digits);
  return integer.test(digits) ? Number.isSafeInteger(value) : String(value) === digits;
}

/** Like `JSON.stringify`, with `bigint` and `Decimal`. It refuses what JSON would lose. */
export function stringifyJson(value: unknown): string {
  const prefix = newId();
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, converted) {
    const item = this[key];
    if (typeof item === "bigint" || item instanceof Decimal) return `${prefix}${item}`;
    if (item instanceof Date) return formatTime(item);
    const notFinite = typeof converted === "number" && !Number.isFinite(converted);
    if (notFinite || converted instanceof Map || converted instanceof Set) {
      throw new InvalidError(
        `${JSON.stringify(key)} is ${item}, which JSON cannot hold; pass a finite number, an array or a plain object`,
      );
    }
    return converted;
  });
  return text.replace(new RegExp(`"${prefix}([^"]+)"`, "g"), "$1");
}

// A shape says what a value looks like, and converts parsed JSON into that.

import { exactNumber, isNumeric, sameNumber } from "./digits.js";
import { type DecodeDetails, DecodeError, InvalidError } from "./errors.js";
import { Decimal, isObject, parseJson, stringifyJson } from "./json.js";
import { areAlike } from "./spelling.js";

/** One of `field`, or a Standard Schema such as those of zod, Valibot and ArkType. */
export type Shape<T = unknown> = Field<T> | StandardSchema<T>;

/** The type of the values that have a shape. */
export type Infer<S> = S extends Shape<infer T> ? T : never;

/** With "ignore", reading leaves out the fields that a shape does not declare. */
export type Extra = "ignore" | undefined;

/**
 * "added" is for a state. It is like "ignore", unless a declared field seems to be misspelt.
 * "row" is like "ignore" too. A computed column gets its type from its values, so it also takes a
 * time for a string, and 0 or 1 for a boolean.
 * "input" is for data that is not stored yet. Each value must be of its declared type.
 * "zeros" is only for `withSignedZeros`.
 */
export type Leniency = Extra | "added" | "row" | "input" | "zeros";

export function ignoresExtra(extra: Leniency): boolean {
  return extra === "ignore" || extra === "row";
}

export class Field<T> {
  /** Converts the value at a JSON Pointer, or throws a `Misfit`. */
  readonly convert: (value: unknown, path: string, extra: Leniency) => T;
  /** The fields of an object. */
  readonly names: readonly string[];

  constructor(convert: Field<T>["convert"], names: readonly string[] = []) {
    this.convert = convert;
    this.names = names;
  }

  /** Checks and converts parsed JSON, such as a request's body, or throws a `DecodeError`. */
  parse(value: unknown): T {
    return decodeAs(this, value, { name: "the data", advice: "correct it" }, "input");
  }
}

/** The part of https://standardschema.dev that this package uses. */
interface StandardSchema<T> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Validated<T> | Promise<Validated<T>>;
  };
}

type Validated<T> =
  { readonly value: T; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Its message quotes no value: that may be personal, and errors end up in logs. */
export class Misfit extends Error {
  readonly path: string;

  constructor(path: string, problem: string) {
    super(`${path || "the value"} ${problem}`);
    this.path = path;
  }
}

/** If it were left out silently, a renamed field would be read as absent, or as its default. */
export class Undeclared extends Misfit {
  constructor(path: string) {
    super(path, "is not declared");
  }
}

/** The shape's optional field would always be read as absent. */
export class Misspelt extends Misfit {
  constructor(path: string, declared: string) {
    super(path, `is not declared, but ${declared} is`);
  }
}

/** What a `DecodeError` is about. */
export interface Subject extends Omit<DecodeDetails, "field"> {
  /** Such as `the state of "order-1"`. */
  name: string;
  advice?: string;
}

/** Converts a whole value from the store, or throws a `DecodeError`. */
export function decodeAs<T>(shape: Shape<T>, value: unknown, subject: Subject, extra: Leniency): T {
  try {
    return convert(shape, value, "", extra);
  } catch (error) {
    throw error instanceof Misfit ? decodeError(error, subject) : error;
  }
}

export function decodeError(misfit: Misfit, subject: Subject): DecodeError {
  const usualAdvice =
    misfit instanceof Undeclared
      ? 'declare it, or pass extra: "ignore" to read the rest without it'
      : "correct the data or its declaration";
  const { name, advice = usualAdvice, ...details } = subject;
  const message = `${name}: ${misfit.message}; ${advice}`;
  return new DecodeError(message, { ...details, field: misfit.path });
}

export function convert<T>(shape: Shape<T>, value: unknown, path: string, extra: Leniency): T {
  if (shape instanceof Field) return shape.convert(value, path, extra);
  const result = shape["~standard"].validate(withPlainNumbers(value));
  if (result instanceof Promise) {
    result.catch(() => {}); // nobody else awaits it
    throw new InvalidError("the schema validates asynchronously; pass a synchronous one");
  }
  if (!result.issues) {
    const dropped = ignoresExtra(extra) ? [] : [...droppedFields(value, result.value, path)];
    if (dropped[0] !== undefined) {
      if (extra !== "added") throw new Undeclared(dropped[0]);
      checkNoneMisspelt(shape, value, path, new Set(dropped));
    }
    return result.value;
  }
  const [issue] = result.issues;
  const keys = issue?.path?.map((step) => (typeof step === "object" ? step.key : step)) ?? [];
  throw new Misfit(keys.reduce(pointer, path), `is refused by its schema (${issue?.message})`);
}

/** A Standard Schema does not list its fields, so only its output shows which ones it lacks. */
function* droppedFields(stored: unknown, read: unknown, path: string): Generator<string> {
  if (Array.isArray(stored) && Array.isArray(read)) {
    for (const [i, item] of stored.entries()) yield* droppedFields(item, read[i], pointer(path, i));
  } else if (isObject(stored) && isObject(read)) {
    for (const [key, item] of Object.entries(stored)) {
      if (Object.hasOwn(read, key)) yield* droppedFields(item, read[key], pointer(path, key));
      else yield pointer(path, key);
    }
  }
}

/** Validates again, to see which absent fields the schema asks for. */
function checkNoneMisspelt(
  schema: StandardSchema<unknown>,
  stored: unknown,
  root: string,
  dropped: Set<string>,
): void {
  let misspelt: Misspelt | undefined;
  const watched = (value: unknown, path: string): unknown => {
    if (Array.isArray(value)) return value.map((item, i) => watched(item, pointer(path, i)));
    if (!isObject(value)) return value;
    const keys = Object.keys(value);
    const note = (asked: string | symbol) => {
      if (typeof asked !== "string" || asked in value) return;
      const alike = keys.find((key) => dropped.has(pointer(path, key)) && areAlike(key, asked));
      if (alike !== undefined) misspelt ??= new Misspelt(pointer(path, alike), asked);
    };
    const copy = Object.fromEntries(
      keys.map((key) => [key, watched(value[key], pointer(path, key))]),
    );
    return new Proxy(copy, {
      get(target, key) {
        note(key);
        return Reflect.get(target, key);
      },
      has(target, key) {
        note(key);
        return key in target;
      },
    });
  };
  schema["~standard"].validate(watched(withPlainNumbers(stored), root));
  if (misspelt) throw misspelt;
}

export function checkExtra(extra: unknown, owner: string): void {
  if (extra === undefined || extra === "ignore") return;
  throw new InvalidError(`${owner} has extra: ${String(extra)}; pass "ignore", or leave it out`);
}

export function isShape(value: unknown): boolean {
  return value instanceof Field || "~standard" in Object(value);
}

export function checkShape(shape: unknown, owner: string): void {
  if (isShape(shape)) return;
  throw new InvalidError(
    `${owner} has no valid shape; use a type such as field.string, or a Standard Schema`,
  );
}

export function pointer(path: string, key: PropertyKey): string {
  if (typeof key === "number") return `${path}/${key}`;
  return `${path}/${String(key).replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

/** Returns a value as it comes back from the store. */
export function asStored(value: unknown): unknown {
  return value instanceof Uint8Array ? value : parseJson(stringifyJson(value ?? null));
}

/** Throws unless a reader with this shape gets the value back, with nothing dropped or changed. */
export function checkRoundTrip(shape: Shape, value: unknown): void {
  const stored = isStoredUnchanged(value, 0) ? value : asStored(value);
  const read = convert(shape, stored, "", undefined);
  checkKept(stored, isStoredUnchanged(read, 0) ? read : asStored(read), "");
}

export const negativeZero = new Decimal("-0.0");

/** JSON.stringify writes -0 as 0. That is right for an integer, but would change a double. */
export function withSignedZeros(shape: Shape, value: unknown): unknown {
  if (!hasNegativeZero(value)) return value;
  const signed = (given: unknown, read: unknown): unknown => {
    if (read === negativeZero) return read;
    if (!hasNegativeZero(given) || typeof given !== "object") return given;
    const each = (item: unknown, key: string | number) => signed(item, Object(read)[key]);
    if (Array.isArray(given)) return given.map(each);
    return Object.fromEntries(Object.entries(given as object).map(([k, v]) => [k, each(v, k)]));
  };
  try {
    return signed(value, convert(shape, value, "", "zeros"));
  } catch (error) {
    if (error instanceof Misfit) return value; // it fits only once it is JSON
    throw error;
  }
}

function hasNegativeZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return Object.is(value, -0);
  if ("toJSON" in value || value instanceof Uint8Array) return false;
  for (const key in value) if (hasNegativeZero(value[key as never])) return true;
  return false;
}

const unchangedDepthMax = 64; // it also ends the search in a cycle

/** Reports whether `asStored` would only copy a value. It may say no in doubt. */
function isStoredUnchanged(value: unknown, depth: number): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  }
  if (typeof value !== "object" || depth > unchangedDepthMax || "toJSON" in value) return false;
  const isArray = Array.isArray(value);
  if (Object.getPrototypeOf(value) !== (isArray ? Array : Object).prototype) return false;
  const items = Object.values(value);
  if (isArray && items.length !== value.length) return false;
  return items.every((item) => isStoredUnchanged(item, depth + 1));
}

function checkKept(stored: unknown, read: unknown, path: string): void {
  if (stored === (read ?? null)) return;
  if (read === undefined || read === null) throw new Undeclared(path);
  if (isNumeric(stored) && isNumeric(read) && sameNumber(stored, read)) return;
  const alike = Array.isArray(stored) ? Array.isArray(read) : isObject(stored) && isObject(read);
  if (!alike) throw new Misfit(path, "would be read back as another value");
  for (const key of Object.keys(stored as object)) {
    const item = (stored as Record<string, unknown>)[key];
    const kept = Object.hasOwn(read, key) ? (read as Record<string, unknown>)[key] : undefined;
    if (item !== kept) checkKept(item, kept, pointer(path, key));
  }
}

/** Other libraries know no Decimal. One that a `number` would round stays, so they refuse it. */
function withPlainNumbers(value: unknown): unknown {
  if (isNumeric(value)) return exactNumber(value) ?? value;
  if (Array.isArray(value)) return value.map(withPlainNumbers);
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([k, item]) => [k, withPlainNumbers(item)]));
}

// The shapes that the package exports as `field`. Each gives one type, whatever the digits.

import { exactInteger, exactNumber, isNumeric } from "./digits.js";
import { Decimal, isDecimalText, isObject, type Json, setField } from "./json.js";
import {
  checkShape,
  convert,
  Field,
  type Infer,
  ignoresExtra,
  type Leniency,
  Misfit,
  Misspelt,
  negativeZero,
  pointer,
  type Shape,
  Undeclared,
} from "./shape.js";
import { areAlike } from "./spelling.js";
import { formatTime, timeOf } from "./time.js";

export const string = scalar("a string", (value, extra) => {
  if (typeof value === "string") return value;
  return extra === "row" && value instanceof Date ? formatTime(value) : undefined;
});

export const boolean = scalar("a boolean", (value, extra) => {
  if (typeof value === "boolean") return value;
  return extra === "row" && (value === 0 || value === 1) ? value === 1 : undefined;
});

/** 10.50 is read as 10.5. A value with more digits than a `number` holds does not fit. */
export const number = scalar("a number that JavaScript holds without rounding", (value) =>
  isNumeric(value) ? exactNumber(value) : undefined,
);

/** Reads every number as the nearest `number`. A stored one beyond their range stays as it is. */
export const double = scalar("a number", (value, extra) => {
  if (!isNumeric(value)) return undefined;
  if (extra === "zeros" && Object.is(value, -0)) return negativeZero as never;
  const nearest = Number(value);
  if (Number.isFinite(nearest)) return nearest;
  return extra === "input" ? undefined : (value as number);
});

/** A whole `number`, up to 2^53 − 1. */
export const integer = scalar("an integer up to 2^53 - 1", safeInteger);

/** Like `integer`, but a stored integer above 2^53 − 1 is read too, as a `bigint`. */
export const anyInteger = scalar("an integer up to 2^53 - 1", (value, extra) => {
  const safe = safeInteger(value);
  if (safe !== undefined || extra === "input" || !isNumeric(value)) return safe;
  return exactInteger(value) as number | undefined;
});

function safeInteger(value: unknown): number | undefined {
  const exact = isNumeric(value) ? exactNumber(value) : undefined;
  return Number.isSafeInteger(exact) ? exact : undefined;
}

export const bigint = scalar("an integer", (value) =>
  isNumeric(value) ? exactInteger(value) : undefined,
);

/** Keeps the digits. It also reads a number in a string, as a view's `decimal` column does. */
export const decimal = scalar("a decimal", (value) =>
  isNumeric(value) || isDecimalText(value) ? new Decimal(value) : undefined,
);

/** RFC 3339 text, as a `Date` that remembers its microseconds. */
export const time = scalar("a time like 2026-03-01T12:00:00Z", (value) => {
  if (value instanceof Date) return value;
  return typeof value === "string" ? timeOf(value) : undefined;
});

/** The whole data of an event that is not JSON, or a `blob` column. */
export const bytes: Field<Uint8Array> = scalar("bytes", (value) =>
  value instanceof Uint8Array ? value : undefined,
);

/** Any JSON, as `parseJson` reads it. */
export const json = scalar("JSON", (value) =>
  value instanceof Uint8Array || value instanceof Date ? undefined : (value as Json | undefined),
);

/** Any value, or none. It is neither checked nor converted. */
export const unknown = new Field<unknown>((value) => value);

export function oneOf<const T extends string>(...choices: T[]): Field<T> {
  return scalar(`one of ${JSON.stringify(choices)}`, (value) => choices.find((c) => c === value));
}

/** A value with one of some shapes. The first that fits is taken. */
export function union<S extends Shape[]>(...shapes: S): Field<Infer<S[number]>> {
  for (const shape of shapes) checkShape(shape, "field.union");
  return new Field((value, path, extra) => {
    let deepest: Misfit | undefined;
    for (const shape of shapes) {
      try {
        return convert(shape, value, path, extra) as Infer<S[number]>;
      } catch (error) {
        if (!(error instanceof Misfit)) throw error;
        if (error.path.length > (deepest?.path ?? path).length) deepest = error;
      }
    }
    throw deepest ?? misfit(value, path, "one of other types");
  });
}

/** A field that may be left out. A stored `null` counts as left out. */
export function optional<T>(shape: Shape<T>): Field<T | undefined> {
  checkShape(shape, "field.optional");
  return new Field((value, path, extra) =>
    isAbsent(value) ? undefined : convert(shape, value, path, extra),
  );
}

/** A field that may be `null`. One that was left out is read as `null`. */
export function nullable<T>(shape: Shape<T>): Field<T | null> {
  checkShape(shape, "field.nullable");
  return new Field((value, path, extra) =>
    isAbsent(value) ? null : convert(shape, value, path, extra),
  );
}

/** A field that may be left out or `null`. Each is read as it is. */
export function nullish<T>(shape: Shape<T>): Field<T | null | undefined> {
  checkShape(shape, "field.nullish");
  return new Field((value, path, extra) =>
    isAbsent(value) ? value : convert(shape, value, path, extra),
  );
}

export function array<T>(item: Shape<T>): Field<T[]> {
  checkShape(item, "field.array");
  return new Field((value, path, extra) => {
    if (!Array.isArray(value)) throw misfit(value, path, "an array");
    return value.map((each, index) => convert(item, each, pointer(path, index), extra));
  });
}

/** An object with any keys, whose values have one shape. */
export function record<T>(item: Shape<T>): Field<Record<string, T>> {
  checkShape(item, "field.record");
  return new Field((value, path, extra) => {
    if (!isObject(value)) throw misfit(value, path, "an object");
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [
        key,
        convert(item, each, pointer(path, key), extra),
      ]),
    );
  });
}

/** An object with these fields and no others. */
export function object<F extends Record<string, Shape>>(fields: F): Field<ObjectOf<F>> {
  return objectOf(fields, false);
}

/** An object with these fields. It keeps all others as they are. */
export function openObject<F extends Record<string, Shape>>(
  fields: F,
): Field<ObjectOf<F> & Record<string, unknown>> {
  return objectOf(fields, true);
}

/** For a schema with properties and no type. In an event, a value that is no object stays as it is. */
export function typeless<T>(shape: Field<T>): Field<T> {
  return new Field((value, path, extra) => {
    const isStrict = value === undefined || extra === "input" || extra === "added";
    return isStrict || isObject(value) ? shape.convert(value, path, extra) : (value as T);
  }, shape.names);
}

function objectOf<F extends Record<string, Shape>>(fields: F, isOpen: boolean): Field<ObjectOf<F>> {
  const names = Object.keys(fields);
  const declared = Object.entries(fields).map(([name, shape]) => {
    checkShape(shape, `the field ${name}`);
    return { name, shape, step: pointer("", name) };
  });
  return new Field((value, path, extra) => {
    if (!isObject(value)) throw misfit(value, path, "an object");
    const result: Record<string, unknown> = {};
    let found = 0;
    for (const { name, shape, step } of declared) {
      const isStored = Object.hasOwn(value, name);
      if (isStored) found++;
      const item = convert(shape, isStored ? value[name] : undefined, path + step, extra);
      if (item !== undefined) setField(result, name, item);
    }
    if ((isOpen || !ignoresExtra(extra)) && Object.keys(value).length !== found) {
      for (const key of Object.keys(value).filter((name) => !Object.hasOwn(fields, name))) {
        if (isOpen) setField(result, key, value[key]);
        if (isOpen && extra !== "added") continue;
        if (extra !== "added") throw new Undeclared(pointer(path, key));
        const meant = names.find((name) => !Object.hasOwn(value, name) && areAlike(name, key));
        if (meant !== undefined) throw new Misspelt(pointer(path, key), meant);
      }
    }
    return result as ObjectOf<F>;
  }, names);
}

type OptionalKeys<F> = { [K in keyof F]: undefined extends Infer<F[K]> ? K : never }[keyof F];

type ObjectOf<F> = Merged<
  { [K in Exclude<keyof F, OptionalKeys<F>>]: Infer<F[K]> } & {
    [K in OptionalKeys<F>]?: Infer<F[K]>;
  }
>;

/** Makes editors show one object. */
type Merged<T> = { [K in keyof T]: T[K] } & {};

/** `read` returns undefined for a value that does not fit. */
function scalar<T>(
  expected: string,
  read: (value: unknown, extra: Leniency) => T | undefined,
): Field<T> {
  return new Field((value, path, extra) => {
    const result = read(value, extra);
    if (result === undefined) throw misfit(value, path, expected);
    return result;
  });
}

function isAbsent(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

function misfit(value: unknown, path: string, expected: string): Misfit {
  return new Misfit(path, `is ${kindOf(value)}, but is declared as ${expected}`);
}

function kindOf(value: unknown): string {
  if (value === undefined) return "missing";
  if (value === null) return "null";
  if (isNumeric(value)) return "a number";
  if (value instanceof Date) return "a time";
  if (value instanceof Uint8Array) return "bytes";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}

import assert from "node:assert/strict";

/** Describes a type as a value. The compiler refuses one that lacks a field or has a wrong one. */
type Shape<T> = unknown extends T
  ? "any"
  : [T] extends [string]
    ? "string"
    : [T] extends [number]
      ? "number"
      : [T] extends [boolean]
        ? "boolean"
        : [T] extends [Date]
          ? "date"
          : [T] extends [string | number | null]
            ? "scalar"
            : [T] extends [readonly (infer Item)[]]
              ? [Shape<Item>]
              : { [K in keyof T & string as Label<T, K>]-?: Shape<Exclude<T[K], undefined>> };

type Label<T, K extends keyof T & string> = undefined extends T[K] ? `${K}?` : K;

/** Asserts that all values have their declared type, and that each optional field is in one of them. */
export function assertShape<T>(values: T[], shape: NoInfer<Shape<T>>): void {
  assert.deepEqual(mismatches(values, shape, ""), []);
}

function mismatches(values: unknown[], shape: unknown, path: string): string[] {
  if (values.length === 0) return [`${path} never has a value`];
  if (typeof shape === "string") {
    return values.filter((value) => !fits(value, shape)).map((value) => `${path} is ${value}`);
  }
  if (Array.isArray(shape)) {
    if (!values.every(Array.isArray)) return [`${path} is not always an array`];
    return mismatches(values.flat(), shape[0], `${path}[]`);
  }
  return Object.entries(shape as object).flatMap(([label, inner]) => {
    const name = label.replace("?", "");
    const fields = values.map((value) => Object(value)[name]);
    const checked = label === name ? fields : fields.filter((field) => field !== undefined);
    return mismatches(checked, inner, `${path}.${name}`);
  });
}

function fits(value: unknown, shape: string): boolean {
  if (shape === "date") return value instanceof Date && !Number.isNaN(value.getTime());
  if (shape === "scalar") return value === null || ["string", "number"].includes(typeof value);
  return shape === "any" || typeof value === shape;
}

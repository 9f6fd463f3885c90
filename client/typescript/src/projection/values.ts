// Gives pg the parameters of a handler's query in forms that lose nothing.

import { isObject, stringifyJson } from "../json.js";
import { formatTime } from "../time.js";

/** Takes and returns the arguments of `query`. The caller's own objects stay as they are. */
export function withExactValues([config, ...rest]: [unknown, ...unknown[]]): unknown[] {
  if (Array.isArray(rest[0])) return [config, rest[0].map(parameter), ...rest.slice(1)];
  const { values, submit, text, name } = Object(config); // a class may have getters
  if (submit || !Array.isArray(values)) return [config, ...rest];
  return [{ ...Object(config), text, name, values: values.map(parameter) }, ...rest];
}

/** pg would send `[]` as `{}`, an object in JSON. JSON refuses the form feed, and an array skips it. */
const parameter = (item: unknown) => (Array.isArray(item) && !item.length ? "{\f}" : exact(item));

function exact(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(exact);
  if (value instanceof Date) return { toPostgres: exactTime.bind(null, value) };
  return isObject(value) && !("toPostgres" in value) ? stringifyJson(value) : value;
}

/** Adds microseconds to pg's local time, and the seconds of old offsets. UTC would shift a `date`. */
function exactTime(date: Date, prepare: (date: Date) => string): string {
  return prepare(date).replace(/(\d\d)(\.\d+)([+-])(\d+:\d+)[.\d]*/, (_, s, ms, sign, offset) => {
    const lost = (60 + (sign === "+" ? 1 : -1) * (s - date.getUTCSeconds())) % 60;
    const fraction = /\.\d{4,6}/.exec(formatTime(date))?.[0] ?? ms; // more would be rounded up
    return s + fraction + sign + offset + (lost ? `:${String(lost).padStart(2, "0")}` : "");
  });
}

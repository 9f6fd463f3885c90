// Gives pg the parameters of a handler's query in forms that lose nothing.

import { isObject, stringifyJson } from "../json.js";
import { formatTime } from "../time.js";

/** pg would send `{}`, which is also JSON. With the form feed, only an array column accepts it. */
const emptyArray = "{\f}";

/** Takes and returns the arguments of `query`. The caller's own objects stay as they are. */
export function withExactValues(args: unknown[]): unknown[] {
  const [config, values, ...rest] = args as [{ values?: unknown; submit?: unknown }, ...unknown[]];
  if (config?.submit) return args;
  if (Array.isArray(values)) return [config, exactValues(values), ...rest];
  if (!Array.isArray(config?.values)) return args;
  const value = exactValues(config.values);
  return [Object.create(config, { values: { value, enumerable: true } }), ...args.slice(1)];
}

function exactValues(values: unknown[]): unknown[] {
  return values.map((value) => (Array.isArray(value) && !value.length ? emptyArray : exact(value)));
}

function exact(value: unknown): unknown {
  if (typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map(exact);
  if (value instanceof Date) {
    return { toPostgres: (prepare: (date: Date) => string) => exactTime(value, prepare(value)) };
  }
  return isObject(value) && !("toPostgres" in value) ? stringifyJson(value) : value;
}

/**
 * Corrects pg's text, which is in the local zone. It lacks the microseconds, and the seconds that
 * offsets had before there were standard times. A text in UTC would shift a `timestamp` or a `date`.
 */
function exactTime(date: Date, text: string): string {
  const fraction = /\.\d{4,}/.exec(formatTime(date))?.[0];
  return text.replace(/(\d\d)(\.\d+)([+-][\d:.]+)/, (_, seconds, millis, offset) => {
    const isCut = Number(seconds) !== date.getUTCSeconds();
    return seconds + (fraction ?? millis) + (isCut ? localOffset(date) : offset);
  });
}

function localOffset(date: Date): string {
  const wall = new Date(0);
  wall.setUTCFullYear(date.getFullYear(), date.getMonth(), date.getDate());
  wall.setUTCHours(date.getHours(), date.getMinutes(), date.getSeconds(), date.getMilliseconds());
  const ms = wall.getTime() - date.getTime();
  return (ms < 0 ? "-" : "+") + new Date(Math.abs(ms)).toISOString().slice(11, 19);
}

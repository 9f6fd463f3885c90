import { InvalidError } from "./errors.js";
import type { Duration, Point } from "./types.js";

/** A constructor that returns an object makes that the `this` of its subclass. */
const Adopting = function (date: Date) {
  return date;
} as unknown as new (
  date: Date,
) => object;

/**
 * Firn's times have microseconds, and a Date has not. So each Date that is read gets its text as a
 * private field, which is as invisible as an entry in a WeakMap, at a tenth of the cost.
 */
class WithText extends Adopting {
  readonly #text: string;
  readonly #millis: number;

  constructor(date: Date, text: string) {
    super(date);
    this.#text = text;
    this.#millis = date.getTime();
  }

  /** A Date that was changed has no text. */
  static of(date: Date): string | undefined {
    return #text in date && date.#millis === date.getTime() ? date.#text : undefined;
  }
}

const belowMillisecond = /\.\d{3}0*[1-9]/;

// JSON.stringify must keep the microseconds, or a paging cursor skips rows. The method is not
// enumerable, so the Date still prints and compares as a plain one.
const exactJson: PropertyDescriptor = {
  configurable: true,
  writable: true,
  value(this: Date) {
    return Number.isNaN(this.getTime()) ? null : formatTime(this);
  },
};

const rfc3339 = /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3]):\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

export function isTimeText(value: unknown): value is string {
  if (typeof value !== "string") return false;
  const day = rfc3339.exec(value)?.[1];
  if (day === undefined || Number.isNaN(Date.parse(value))) return false;
  return new Date(day).toISOString().startsWith(day); // a Date takes 30 February for 2 March
}

/** Returns the nearest time that a Date takes. The store's validator allows a sign for a leading zero. */
function usualForm(text: string): string {
  return text
    .toUpperCase()
    .replace(/(?<=[T:+-])[+-]/g, "0")
    .replace(/(?<=:\d\d:)60(\.\d+)?/, "59.999");
}

/** Takes all of RFC 3339, also lower case and leap seconds. */
export function timeOf(text: string): Date | undefined {
  if (isTimeText(text)) return exactDate(text);
  if (!isTimeText(usualForm(text))) return undefined;
  const date = Object.defineProperty(new Date(usualForm(text)), "toJSON", exactJson);
  new WithText(date, text);
  return date;
}

/** Like `new Date(text)` for RFC 3339 text, but the Date remembers its microseconds. */
export function parseTime(text: string): Date {
  const time = timeOf(String(text));
  if (time) return time;
  throw new InvalidError(
    `${JSON.stringify(text)} is not a valid time; write it like 2026-03-01T12:00:00Z`,
  );
}

/** For text that is known to be a time. */
export function exactDate(text: string): Date {
  const ms = text.length === nodeForm.length ? millisOfNodeForm(text) : Number.NaN;
  const isNodeForm = !Number.isNaN(ms);
  const date = isNodeForm ? new Date(ms) : new Date(text);
  new WithText(date, text);
  const hasMicros = isNodeForm ? digitsAt(text, 23, 3) > 0 : belowMillisecond.test(text);
  if (hasMicros) Object.defineProperty(date, "toJSON", exactJson);
  return date;
}

/** The copy keeps the microseconds. */
export function copyDate(date: Date): Date {
  const text = WithText.of(date);
  return (text && timeOf(text)) || new Date(date);
}

const nodeForm = "2026-03-01T12:00:00.000000Z";
let lastDay = { text: "none", ms: 0 };

/** Is much faster than `Date.parse`, since most events are of the same day as the one before. */
function millisOfNodeForm(text: string): number {
  if (text[19] !== "." || text[26] !== "Z") return Number.NaN;
  if (!text.startsWith(lastDay.text)) {
    const day = text.slice(0, 11);
    lastDay = { text: day, ms: Date.parse(`${day}00:00:00Z`) };
  }
  const seconds = (digitsAt(text, 11, 2) * 60 + digitsAt(text, 14, 2)) * 60 + digitsAt(text, 17, 2);
  return lastDay.ms + seconds * 1000 + digitsAt(text, 20, 3);
}

function digitsAt(text: string, start: number, count: number): number {
  let value = 0;
  for (let i = start; i < start + count; i++) value = 10 * value + text.charCodeAt(i) - 0x30;
  return value;
}

/** `micros` fills the last three digits of a Date that does not come from Firn. */
export function formatTime(date: Date, micros = ""): string {
  if (Number.isNaN(date.getTime()))
    throw new InvalidError("the time is an Invalid Date; check the value that it was created from");
  return WithText.of(date) ?? date.toISOString().replace("Z", `${micros}Z`);
}

/** As an upper bound a Date means its whole millisecond, so a copy of an event's time has it. */
export function formatPoint(point: Point | undefined, bound: "lower" | "upper") {
  if (point === undefined || point === "start" || point === "end") return point;
  if (point instanceof Date) {
    // The end of the current millisecond is in the future, which a node refuses.
    return formatTime(point, bound === "upper" && point.getTime() !== Date.now() ? "999" : "");
  }
  if (typeof point === "object" && point !== null) {
    if ("position" in point) return point.position === 0 ? "start" : `@${point.position}`;
    if ("revision" in point) return String(point.revision);
  }
  throw new InvalidError(
    `${JSON.stringify(point)} is not a valid point in time; pass { position }, { revision }, a Date, "start" or "end"`,
  );
}

export function formatDuration(duration: Duration | undefined): string | undefined {
  return typeof duration === "number" ? `${Math.ceil(duration)}ms` : duration;
}

const unitMs: Record<string, number> = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5 };

export function isDurationText(text: string): boolean {
  return /^(\d+(\.\d+)?(ms|[smhdw]))+$/.test(text);
}

/** Converts the text of a duration to milliseconds. */
export function millis(duration: unknown): number {
  let sum = 0;
  for (const [, count, unit] of String(duration).matchAll(/([\d.]+)([a-zµ]+)/g)) {
    sum += Number(count) * (unitMs[unit ?? ""] ?? Number.NaN);
  }
  return Math.round(sum);
}

export function formatDue(due: Date | Duration | undefined): string | undefined {
  return due instanceof Date ? formatTime(due) : formatDuration(due);
}

export const timerMaxMs = 2 ** 31 - 1; // a longer timer fires at once

/** Resolves after the time, or as soon as the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : Math.min(Math.max(ms, 0), timerMaxMs));
    signal?.addEventListener("abort", end);
  });
}

/** A random pause that grows with the tries, so that callers who have failed do not meet again. */
export function backOff(tries: number, signal?: AbortSignal): Promise<void> {
  return pause(Math.random() * Math.min(10 * 2 ** tries, 1000), signal);
}

/** Waits for a promise, but no longer than the time or until the signal is aborted. */
export async function waitAtMost(promise: Promise<void>, ms: number, signal?: AbortSignal) {
  if (signal?.aborted) return void promise.catch(() => {}); // nobody else may be waiting for it
  const done = new AbortController();
  const abort = () => done.abort();
  signal?.addEventListener("abort", abort);
  try {
    await Promise.race([promise, pause(ms, done.signal)]);
  } finally {
    signal?.removeEventListener("abort", abort);
    abort();
  }
}

// Compares a stored event with what two calls of a decision have returned.

import { isEvent } from "./append.js";
import { canonical } from "./fingerprint.js";
import { Decimal, isObject, type Json, parseJson, stringifyJson } from "./json.js";
import type { NewEvent, Recorded, Write } from "./types.js";
import { toBase64 } from "./wire.js";

/** What differs between the calls is random or depends on the clock, so it may be anything. */
export type DecidedTwice = readonly [NewEvent, NewEvent];

const beginsLikeUuid = /^[0-9a-f]{8}-/;
const beginsWithDate = /^\d{4}-\d\d-\d\d($|[T ]\d\d:)/;
const yearMs = 366 * 24 * 60 * 60 * 1000;

/** Returns nothing if the calls differ in their number of events. */
export function pairUp(
  first: readonly Write[],
  second: readonly Write[],
  stream: string | undefined,
): DecidedTwice[] {
  const eventsOf = (writes: readonly Write[]) =>
    writes.filter(isEvent).map((event) => ({ ...event, stream: event.stream ?? stream }));
  const [a, b] = [eventsOf(first), eventsOf(second)];
  return a.length === b.length ? a.map((event, i) => [event, b[i] ?? event]) : [];
}

/** Compares stream, type and tags. It allows fewer tags, because an erasure drops some. */
export function fitsOutline(event: Recorded, [a, b]: DecidedTwice): boolean {
  const [ofA, ofB] = [place(a), place(b)];
  const unsteady = (tags: readonly string[] = []) =>
    tags.filter((tag) => !a.tags?.includes(tag) || !b.tags?.includes(tag)).length;
  const samePlace = place(event).every((stored, i) => ofA[i] !== ofB[i] || stored === ofA[i]);
  return samePlace && unsteady(event.tags) <= unsteady(a.tags);
}

/** Ignores times, since two calls in quick succession may read the same one from the clock. */
export function fits(event: Recorded, [a, b]: DecidedTwice): boolean {
  if (!fitsOutline(event, [a, b])) return false;
  const ignores = (value: Json) => isTime(value, event.time);
  return event.erased || fitsValue(dataOf(event), dataOf(a), dataOf(b), ignores);
}

export function fitsExactly(event: Recorded, [a, b]: DecidedTwice): boolean {
  if (!fitsOutline(event, [a, b]) || event.erased) return false;
  return fitsValue(dataOf(event), dataOf(a), dataOf(b), () => false);
}

/** The beginning of a UUID is no category, and may be a time. */
function place({ stream = "", type }: NewEvent | Recorded): string[] {
  const category = beginsLikeUuid.test(stream) ? "" : stream.slice(0, stream.indexOf("-") + 1);
  return [stream, category, type];
}

function dataOf({ data }: NewEvent | Recorded): Json {
  return data instanceof Uint8Array ? toBase64(data) : parseJson(stringifyJson(data ?? {}));
}

function fitsValue(stored: Json, a: Json, b: Json, ignores: (value: Json) => boolean): boolean {
  const [ofStored, ofA, ofB] = [partsOf(stored), partsOf(a), partsOf(b)];
  const hasKeysOfA = (parts: Map<unknown, Json>) =>
    parts.size === ofA.size && [...parts.keys()].every((key) => ofA.has(key));
  if (ofA.size === 0 || !hasKeysOfA(ofB)) {
    const areIgnored = ignores(stored) && ignores(a);
    return areIgnored || canonical(a) !== canonical(b) || canonical(a) === canonical(stored);
  }
  return (
    hasKeysOfA(ofStored) &&
    [...ofA].every(([key, part]) =>
      fitsValue(ofStored.get(key) ?? null, part, ofB.get(key) ?? null, ignores),
    )
  );
}

function partsOf(value: Json): Map<unknown, Json> {
  if (Array.isArray(value)) return new Map(value.entries());
  return new Map(isObject(value) ? Object.entries(value) : []);
}

/** Takes a number for a Unix time if it is within a year of the event. */
function isTime(value: Json, recorded: Date): boolean {
  if (typeof value === "string") return beginsWithDate.test(value);
  const isNumber =
    typeof value === "number" || typeof value === "bigint" || value instanceof Decimal;
  const isNear = (perMs: number) => Math.abs(Number(value) / perMs - recorded.getTime()) < yearMs;
  return isNumber && [1e-3, 1, 1e3, 1e6].some(isNear);
}

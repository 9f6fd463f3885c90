import { isObject } from "./json.js";
import { exactDate, isTimeText } from "./time.js";

/** What one firing of a recurring schedule stands for. */
export interface Occurrence {
  /** The latest occurrence whose time had come. */
  due: Date;
  /** Earlier ones that get no firing of their own. */
  missed: number;
  /** The earliest of those, or else `due`. */
  firstDue: Date;
}

/** Returns the occurrence of an event that a recurring schedule has appended. */
export function occurrenceOf({ metadata }: { metadata?: unknown }): Occurrence | undefined {
  if (!isObject(metadata) || !isObject(metadata.$occurrence)) return undefined;
  const { due, missed, first_due } = metadata.$occurrence;
  if (!isTimeText(due) || !isTimeText(first_due) || typeof missed !== "number") return undefined;
  return { due: exactDate(due), missed, firstDue: exactDate(first_due) };
}

// The correlation and causation ids that appends get if they name none.

import { newLocalStorage } from "#runtime";
import { InvalidError, UnsupportedError } from "./errors.js";

/** An event, as far as its effects need it. */
export interface Cause {
  id: string;
  correlationId?: string;
}

export interface CauseIds {
  correlationId?: string;
  causationId?: string;
}

const current = newLocalStorage<CauseIds>();

/** Returns a copy of the fields that count. */
export function checkedCause(event: unknown): Cause {
  const { id, correlationId } = Object(event);
  if (typeof id === "string") return { id, correlationId };
  throw new InvalidError("causedBy has no event; pass the event, or { id, correlationId }");
}

/** Runs a function whose appends are effects of an event, like Go's `firn.CausedBy`. */
export function causedBy<T>(event: Cause, run: () => T): T {
  return within(causeIds(checkedCause(event)), run);
}

/** Runs a function whose appends have a correlation id, like Go's `firn.Correlated`. */
export function correlated<T>(correlationId: string, run: () => T): T {
  return within({ ...causeIds(), correlationId }, run);
}

/** Like `causedBy`, but without AsyncLocalStorage it only runs the function. */
export function causedByIfSupported<T>(event: Cause, run: () => T): T {
  return current ? current.run(causeIds(event), run) : run();
}

/** Returns the ids for the effects of an event, or else those of the surrounding call. */
export function causeIds(event?: Cause): CauseIds {
  if (!event) return current?.getStore() ?? {};
  return { causationId: event.id, correlationId: event.correlationId || event.id };
}

function within<T>(ids: CauseIds, run: () => T): T {
  if (current) return current.run(ids, run);
  throw new UnsupportedError(
    "causedBy and correlated need AsyncLocalStorage, which browsers and Workers without nodejs_compat lack; pass the causedBy option to append, or set correlationId on each event",
  );
}

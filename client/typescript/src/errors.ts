import type { Erasure } from "./erase.js";
import type { Expectation, Position, Recorded, Revision } from "./types.js";

/** `safe`: nothing was done. `same-ids`: it may have been done. `no`: it would fail again. */
export type Retry = "safe" | "same-ids" | "no";

/** The first event that matches a condition. */
export interface FailedCondition {
  /** Which query among the append's conditions, from 0. */
  index: number;
  head: Position;
  position: Position;
  stream: string;
  revision: Revision;
  type: string;
  id: string;
}

/** The constraint of a fold that has refused an append. */
export interface FailedConstraint {
  name: string;
  fold: string;
  stream: string;
  /** Of the refused event among all events of the append, from 0. */
  index: number;
  /** Set if a unique value is taken, or the changes to a conserved quantity do not sum to zero. */
  type?: "conserved" | "unique";
  /** The stream that has the unique value, if the caller may read it. */
  holder?: string;
  /** The exact sum of the append's changes, like `"-12.5"`, if the caller may read their streams. */
  difference?: string;
  /** Of `difference`, if the quantity has several currencies. */
  currency?: string;
}

export interface ErrorDetails {
  kind?: string;
  retry?: Retry;
  final?: boolean;
  status?: number;
  stream?: string;
  expected?: Expectation;
  actual?: Revision | "none";
  deleted?: boolean;
  condition?: FailedCondition;
  constraint?: FailedConstraint;
  positions?: Position[];
  ids?: string[];
  erasure?: Erasure;
  unaccepted?: { name: string; text: string }[];
  cause?: unknown;
}

/** The base of all errors. A kind that this package does not know has this class itself. */
export class FirnError extends Error {
  static readonly kind: string = "internal";
  static readonly retry: Retry = "no";

  readonly kind: string;
  readonly retry: Retry;
  /** The node says that it would fail again, whatever its kind: a query at its time limit. */
  readonly final: boolean;
  /** The HTTP status, if there was an answer. */
  readonly status: number | undefined;
  readonly stream: string | undefined;
  readonly positions: Position[];
  readonly ids: string[];
  /** The record of an erasure that has failed, or the plan of one that was refused. */
  declare erasure?: Erasure;
  /** The harmful findings and likely mistakes for which a definition was refused. */
  declare unaccepted?: ErrorDetails["unaccepted"];

  constructor(message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.name = new.target.name;
    this.kind = details.kind ?? new.target.kind;
    this.final = details.final ?? false;
    this.retry = this.final ? "no" : (details.retry ?? new.target.retry);
    this.status = details.status;
    this.stream = details.stream;
    this.positions = details.positions ?? [];
    this.ids = details.ids ?? [];
    if (details.erasure) this.erasure = details.erasure;
    if (details.unaccepted) this.unaccepted = details.unaccepted;
  }
}

/** An expectation or a condition is not met. Nothing was done. */
export class ConflictError extends FirnError {
  static override readonly kind = "conflict";

  readonly expected: Expectation | undefined;
  readonly actual: Revision | "none" | undefined;
  readonly deleted: boolean;
  readonly condition: FailedCondition | undefined;

  constructor(message: string, details: ErrorDetails = {}) {
    super(message, details);
    this.expected = details.expected;
    this.actual = details.actual;
    this.deleted = details.deleted ?? false;
    this.condition = details.condition;
  }
}

export class InternalError extends FirnError {
  static override readonly kind = "internal";
}

export class InvalidError extends FirnError {
  static override readonly kind = "invalid";
}

/** A constraint of a fold has refused the append. Nothing was stored. */
export class ConstraintError extends InvalidError {
  readonly constraint: FailedConstraint;

  constructor(message: string, details: ErrorDetails & { constraint: FailedConstraint }) {
    super(message, details);
    this.constraint = details.constraint;
  }
}

export class TooLargeError extends FirnError {
  static override readonly kind = "too-large";
}

export class TombstonedError extends FirnError {
  static override readonly kind = "tombstoned";
}

export class IdReusedError extends FirnError {
  static override readonly kind = "id-reused";
}

export class PartialRepeatError extends FirnError {
  static override readonly kind = "partial-repeat";
}

export class NotFoundError extends FirnError {
  static override readonly kind = "not-found";
}

export class DeletedError extends FirnError {
  static override readonly kind = "deleted";
}

export class UnavailableError extends FirnError {
  static override readonly kind = "unavailable";
  static override readonly retry = "safe";
}

export class NotLeaderError extends FirnError {
  static override readonly kind = "not-leader";
  static override readonly retry = "safe";
}

export class NoSpaceError extends FirnError {
  static override readonly kind = "no-space";
  static override readonly retry = "safe";
}

/** The change may have been made. Repeat it with `ids`, or with the same command id. */
export class UnknownError extends FirnError {
  static override readonly kind = "unknown";
  static override readonly retry = "same-ids";
}

/** The error for whatever goes wrong after a change has left. */
export function unknownOutcome(ids: string[] | undefined, cause: unknown): UnknownError {
  const message = `the change may have been made; retry it with the same ids (${String(cause)})`;
  return new UnknownError(message, { ids, cause });
}

export class DamagedError extends FirnError {
  static override readonly kind = "damaged";
}

export class UnauthenticatedError extends FirnError {
  static override readonly kind = "unauthenticated";
}

export class ForbiddenError extends FirnError {
  static override readonly kind = "forbidden";
}

export class OtherHistoryError extends FirnError {
  static override readonly kind = "other-history";
}

export class UnsupportedError extends FirnError {
  static override readonly kind = "unsupported";
}

export class BusyError extends FirnError {
  static override readonly kind = "busy";
  static override readonly retry = "safe";
}

export class BeforeStoreError extends FirnError {
  static override readonly kind = "before-store";
}

export class AlreadyExistsError extends FirnError {
  static override readonly kind = "already-exists";
}

export class TimeoutError extends FirnError {
  static override readonly kind = "timeout";
  static override readonly retry = "safe";
}

export class StaleError extends FirnError {
  static override readonly kind = "stale";
}

export class ProgramError extends FirnError {
  static override readonly kind = "program";
}

export interface DecodeDetails extends Pick<ErrorDetails, "stream" | "positions"> {
  revision?: Revision;
  type?: string;
  field?: string;
}

/** A stored event, a state or a row does not fit its declaration. The client finds this. */
export class DecodeError extends ProgramError {
  readonly revision: Revision | undefined;
  readonly type: string | undefined;
  /** A JSON Pointer, like `/lines/0/price`. There is none if the type or the version differs. */
  readonly field: string | undefined;

  constructor(message: string, details: DecodeDetails = {}) {
    super(message, details);
    this.revision = details.revision;
    this.type = details.type;
    this.field = details.field;
  }
}

export class DeletedSinceError extends FirnError {
  static override readonly kind = "deleted-since";
}

/** An `erasure` has left personal data, or would. */
export class IncompleteError extends FirnError {
  static override readonly kind = "incomplete";
  declare erasure: Erasure;
}

/** Events of `stream` were truncated or scavenged before a subscription or a group got them. */
export class MissedError extends FirnError {
  static override readonly kind = "missed";
}

const classes: (typeof FirnError)[] = [
  InternalError,
  InvalidError,
  TooLargeError,
  ConflictError,
  TombstonedError,
  IdReusedError,
  PartialRepeatError,
  NotFoundError,
  DeletedError,
  UnavailableError,
  NotLeaderError,
  NoSpaceError,
  UnknownError,
  DamagedError,
  UnauthenticatedError,
  ForbiddenError,
  OtherHistoryError,
  UnsupportedError,
  BusyError,
  BeforeStoreError,
  AlreadyExistsError,
  TimeoutError,
  StaleError,
  ProgramError,
  DeletedSinceError,
  IncompleteError,
  MissedError,
];

/** Returns the error of a problem document or a `failure` message. Other text is a proxy's. */
export function errorOf(body: string, status?: number): FirnError {
  let problem: (ErrorDetails & { detail?: string; message?: string }) | undefined;
  try {
    const parsed = JSON.parse(body);
    problem = parsed.error ?? parsed;
  } catch {
    // Not JSON, so not from Firn.
  }
  if (typeof problem?.kind === "string") {
    const { kind, constraint } = problem;
    const message = problem.detail ?? problem.message ?? kind;
    if (kind === InvalidError.kind && constraint) {
      return new ConstraintError(message, { ...problem, constraint, status });
    }
    const Class = classes.find((c) => c.kind === kind) ?? FirnError;
    return new Class(message, { ...problem, status });
  }
  const text = JSON.stringify(body.slice(0, 200));
  const message = `HTTP ${status} is not from Firn's API: ${text}; check the address and any proxy`;
  if (status === 401) return new UnauthenticatedError(message, { status });
  if (status === 403) return new ForbiddenError(message, { status });
  if (status === 413) return new TooLargeError(message, { status });
  if (status === 429) return new BusyError(message, { status });
  // A proxy may have passed the request on before it failed.
  const cutShort = status === 200 && (body === "" || body.startsWith("{"));
  if (status === undefined || status === 408 || status >= 500 || cutShort) {
    return new UnknownError(message, { status });
  }
  return new UnsupportedError(message, { status });
}

export function isKind(error: unknown, ...kinds: string[]): error is FirnError {
  return error instanceof FirnError && kinds.includes(error.kind);
}

/** Returns the error of an event that has a `fault`. */
export function faultOf({ stream, position, fault }: Recorded): ProgramError {
  const message = `the event at position ${position}: ${fault?.message ?? "it could not be upcast"}`;
  return new ProgramError(message, { stream, positions: [position] });
}

export { type Cause, causedBy, correlated } from "./cause.js";
export type { Decided, DecideOptions, Decision } from "./decide.js";
export type { Declared, DeclareOptions, Group, Schema, Source } from "./declare.js";
export type {
  EraseOptions,
  EraseTarget,
  Erasure,
  ErasureFinding,
  ErasuresOptions,
  ErasureType,
} from "./erase.js";
export {
  AlreadyExistsError,
  BeforeStoreError,
  BusyError,
  ConflictError,
  ConstraintError,
  DamagedError,
  DecodeError,
  DeletedError,
  DeletedSinceError,
  type FailedCondition,
  type FailedConstraint,
  FirnError,
  ForbiddenError,
  IdReusedError,
  IncompleteError,
  InternalError,
  InvalidError,
  MissedError,
  NoSpaceError,
  NotFoundError,
  NotLeaderError,
  OtherHistoryError,
  PartialRepeatError,
  ProgramError,
  type Retry,
  StaleError,
  TimeoutError,
  TombstonedError,
  TooLargeError,
  UnauthenticatedError,
  UnavailableError,
  UnknownError,
  UnsupportedError,
} from "./errors.js";
export {
  defineEvents,
  type EventDeclaration,
  type EventOf,
  type Events,
  type VersionedDeclaration,
} from "./events.js";
export * as field from "./field.js";
export { Firn, type FirnOptions } from "./firn.js";
export type { Erased, Followed, FollowOptions, StreamChange } from "./follow.js";
export { deriveId, nameId, newId } from "./ids.js";
export { Decimal, type Json, parseJson, stringifyJson } from "./json.js";
export type { Decider } from "./load.js";
export type { DeclaredFold } from "./load-fold.js";
export { type Occurrence, occurrenceOf } from "./occurrence.js";
export type {
  DeliveryState,
  EventStatus,
  Outstanding,
  OutstandingOptions,
  StreamGroup,
  StreamSchedule,
} from "./outstanding.js";
export type {
  ReadOptions,
  SnapshotInfo,
  State,
  StateOptions,
  StreamInfo,
  StreamsOptions,
} from "./read.js";
export type { Reading } from "./reading.js";
export type { Redelivered, RedeliverOptions } from "./redeliver.js";
export type { Schedule, SchedulesOptions } from "./schedules.js";
export type { Field, Infer, Shape } from "./shape.js";
export type { Row, Rows, SqlArgs, SqlOptions, Statement } from "./sql.js";
export { parseTime } from "./time.js";
export type { TokenFunction } from "./tokens.js";
export type { TraceContext, Tracing } from "./tracing.js";
export type * from "./types.js";
export type { FirnWarning } from "./warnings.js";
export { type Delivery, type Handler, NotNow, Park, RetryAfter, type WorkOptions } from "./work.js";

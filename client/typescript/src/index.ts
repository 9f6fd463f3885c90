export type { Decided, DecideOptions, Decision } from "./decide.js";
export type { Declared, Group, Schema, Source } from "./declare.js";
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
  DamagedError,
  DeletedError,
  DeletedSinceError,
  type FailedCondition,
  FirnError,
  ForbiddenError,
  IdReusedError,
  InternalError,
  InvalidError,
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
export { Firn } from "./firn.js";
export type { Erased, Followed, FollowOptions } from "./follow.js";
export { deriveId, nameId, newId } from "./ids.js";
export { Decimal, type Json, parseJson, stringifyJson } from "./json.js";
export type { Decider } from "./load.js";
export type { ReadOptions, State, StreamInfo, StreamsOptions } from "./read.js";
export type { Schedule, SchedulesOptions } from "./schedules.js";
export type { Row, Rows, SqlArgs, SqlOptions } from "./sql.js";
export type { FirnOptions } from "./transport.js";
export type * from "./types.js";
export type { FirnWarning } from "./warnings.js";
export { type Delivery, type Handler, Park, type WorkOptions } from "./work.js";

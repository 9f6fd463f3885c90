"""Client for Firn, an event-sourcing database. `firn docs guides/python` prints the guide."""

from ._append import Appended, Written
from ._async_client import AsyncFirn
from ._classes import event
from ._client import Firn
from ._delivery import Delivery, NotNow, Park, RetryAfter
from ._dump import dumps
from ._erase import Erasure, ErasureFinding, ErasureGroup, ErasureType
from ._events import Event, Query
from ._fold import Fold
from ._follow import CaughtUp, Checkpoint, Erased, StreamChange
from ._ids import derive_id
from ._json import loads
from ._load import Decider
from ._origin import caused_by, correlated
from ._outstanding import EventStatus, Outstanding, StreamGroup, StreamSchedule
from ._parts import CancelSchedule, Check, MoveSchedule, NewEvent, Part, SetSchedule, Unless
from ._points import Expect, Point, Position, Revision
from ._reading import AsyncReading, Reading
from ._recurrence import Cron, Every, Occurrence
from ._redeliver import Redelivered
from ._rows import Rows
from ._schedules import Schedule
from ._sql import Statement
from ._stored import ABSENT, Absent, Double, Omittable, Others, Root, StoredAs, typeless
from ._streams import Snapshot, State, Stream
from ._typed import ErasedData, UnknownType
from ._warnings import FirnWarning
from .errors import (
    AlreadyExistsError,
    BeforeStoreError,
    BusyError,
    ConflictError,
    ConstraintError,
    DamagedError,
    DecodeError,
    DeletedError,
    DeletedSinceError,
    FailedCondition,
    FailedConstraint,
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
    StaleError,
    TimedOutError,
    TombstonedError,
    TooLargeError,
    UnauthenticatedError,
    UnavailableError,
    UnknownError,
    UnsupportedError,
)
from .projection import Projection, Tables

__all__ = [
    "ABSENT",
    "Absent",
    "AlreadyExistsError",
    "Appended",
    "AsyncFirn",
    "AsyncReading",
    "BeforeStoreError",
    "BusyError",
    "CancelSchedule",
    "CaughtUp",
    "Check",
    "Checkpoint",
    "ConflictError",
    "ConstraintError",
    "Cron",
    "DamagedError",
    "Decider",
    "DecodeError",
    "DeletedError",
    "DeletedSinceError",
    "Delivery",
    "Double",
    "Erased",
    "ErasedData",
    "Erasure",
    "ErasureFinding",
    "ErasureGroup",
    "ErasureType",
    "Event",
    "EventStatus",
    "Every",
    "Expect",
    "FailedCondition",
    "FailedConstraint",
    "Firn",
    "FirnError",
    "FirnWarning",
    "Fold",
    "ForbiddenError",
    "IdReusedError",
    "IncompleteError",
    "InternalError",
    "InvalidError",
    "MissedError",
    "MoveSchedule",
    "NewEvent",
    "NoSpaceError",
    "NotFoundError",
    "NotLeaderError",
    "NotNow",
    "Occurrence",
    "Omittable",
    "OtherHistoryError",
    "Others",
    "Outstanding",
    "Park",
    "Part",
    "PartialRepeatError",
    "Point",
    "Position",
    "ProgramError",
    "Projection",
    "Query",
    "Reading",
    "Redelivered",
    "RetryAfter",
    "Revision",
    "Root",
    "Rows",
    "Schedule",
    "SetSchedule",
    "Snapshot",
    "StaleError",
    "State",
    "Statement",
    "StoredAs",
    "Stream",
    "StreamChange",
    "StreamGroup",
    "StreamSchedule",
    "Tables",
    "TimedOutError",
    "TombstonedError",
    "TooLargeError",
    "UnauthenticatedError",
    "UnavailableError",
    "UnknownError",
    "UnknownType",
    "Unless",
    "UnsupportedError",
    "Written",
    "caused_by",
    "correlated",
    "derive_id",
    "dumps",
    "event",
    "loads",
    "typeless",
]

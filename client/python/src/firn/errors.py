"""One exception for each kind of error. `firn docs errors` explains them."""

from dataclasses import dataclass
from decimal import Decimal
from typing import TYPE_CHECKING, Literal
from uuid import UUID

from ._json import Json
from ._points import Position, Revision

if TYPE_CHECKING:
    from ._erase import Erasure


@dataclass(frozen=True)
class FailedCondition:
    """The first event that matches a condition. `index` counts the append's conditions on queries."""

    index: int
    stream: str
    revision: Revision
    position: Position
    type: str
    id: UUID


@dataclass(frozen=True)
class FailedConstraint:
    """A constraint of a fold. `index` is that of the refused event among all events of the append.

    `type` is set if a unique value is taken, or the changes to a conserved quantity do not sum to zero.
    `holder` and `difference` are set only if the caller may read the streams that they are about.
    """

    name: str
    fold: str
    stream: str
    index: int
    type: Literal["conserved", "unique"] | None = None
    holder: str | None = None  # the stream that has the unique value
    difference: Decimal | None = None  # the sum of the append's changes to the conserved quantity
    currency: str | None = None  # of the difference, if the quantity has several


class FirnError(Exception):
    """Any error of Firn. A kind that this package does not know has this type itself."""

    kind: str = ""
    retry: Literal["no", "safe", "same-ids"] = "no"
    erasure: Erasure | None = None  # the record of a failed erasure, or the plan of a refused one

    def __init__(self, message: str, problem: Json | None = None) -> None:
        super().__init__(message)
        problem = problem or {}
        self.kind = problem.get("kind", self.kind)
        self.final: bool = problem.get("final", False)  # it would fail again, whatever its kind
        self.retry = "no" if self.final else problem.get("retry", self.retry)
        self.stream: str | None = problem.get("stream")
        self.positions = [Position(position) for position in problem.get("positions", ())]
        self.ids = [UUID(text) for text in problem.get("ids", ())]
        self._erasure: Json | None = problem.get("erasure")


class ConflictError(FirnError):
    """An expectation (`stream`, `expected`, `actual`) or a `condition` does not hold."""

    kind = "conflict"

    def __init__(self, message: str, problem: Json | None = None) -> None:
        super().__init__(message, problem)
        problem = problem or {}
        self.expected = _expectation(problem.get("expected"))
        self.actual = _expectation(problem.get("actual"))
        self.deleted: bool = problem.get("deleted", False)
        self.condition: FailedCondition | None = None
        if match := problem.get("condition"):
            revision, position = Revision(match["revision"]), Position(match["position"])
            self.condition = FailedCondition(
                match["index"], match["stream"], revision, position, match["type"], UUID(match["id"])
            )


def _expectation(value: int | str | None) -> Revision | str | None:
    return Revision(value) if isinstance(value, int) else value


class UnknownError(FirnError):
    """It may have been done. Repeat an append or a decision with this `command_id`."""

    kind = "unknown"
    retry = "same-ids"
    command_id: UUID | None = None


class InternalError(FirnError):
    """A bug in Firn."""

    kind = "internal"


class InvalidError(FirnError):
    """The call itself is wrong."""

    kind = "invalid"

    def __init__(self, message: str, problem: Json | None = None) -> None:
        super().__init__(message, problem)
        self.unaccepted: list[Json] = (problem or {}).get("unaccepted", [])  # each has a name and a text


class ConstraintError(InvalidError):
    """A `constraint` of a fold has refused the append. Nothing was stored."""

    constraint: FailedConstraint

    def __init__(self, message: str, problem: Json | None = None) -> None:
        super().__init__(message, problem)
        if failed := (problem or {}).get("constraint"):
            self.constraint = FailedConstraint(
                failed["name"],
                failed["fold"],
                failed["stream"],
                failed["index"],
                type=failed.get("type"),
                holder=failed.get("holder"),
                difference=Decimal(failed["difference"]) if "difference" in failed else None,
                currency=failed.get("currency"),
            )


class TooLargeError(FirnError):
    """The call is over a limit."""

    kind = "too-large"


class TombstonedError(FirnError):
    """The stream's name is retired for good."""

    kind = "tombstoned"


class IdReusedError(FirnError):
    """The stream has an event with this id and other content."""

    kind = "id-reused"


class PartialRepeatError(FirnError):
    """Only some of the append's events are stored already: those in `ids`."""

    kind = "partial-repeat"


class NotFoundError(FirnError):
    """There is no such stream, group, schedule or definition."""

    kind = "not-found"


class DeletedError(FirnError):
    """The stream was deleted. It can be written again."""

    kind = "deleted"


class UnavailableError(FirnError):
    """No node could answer in time. Nothing was done."""

    kind = "unavailable"
    retry = "safe"


class NotLeaderError(FirnError):
    """No leader was found in time. Nothing was done."""

    kind = "not-leader"
    retry = "safe"


class NoSpaceError(FirnError):
    """The leader's disk is full. Nothing was done."""

    kind = "no-space"
    retry = "safe"


class DamagedError(FirnError):
    """Stored bytes are not what was written."""

    kind = "damaged"


class UnauthenticatedError(FirnError):
    """The token or a certificate is missing or not accepted."""

    kind = "unauthenticated"


class ForbiddenError(FirnError):
    """The user may not do this."""

    kind = "forbidden"


class OtherHistoryError(FirnError):
    """The store was restored since the checkpoint was saved."""

    kind = "other-history"


class UnsupportedError(FirnError):
    """The node is too old for this, or is not Firn."""

    kind = "unsupported"


class BusyError(FirnError):
    """The node has too much to do. Nothing was done."""

    kind = "busy"
    retry = "safe"


class BeforeStoreError(FirnError):
    """The moment is before the first event."""

    kind = "before-store"


class AlreadyExistsError(FirnError):
    """What was to be created exists."""

    kind = "already-exists"


class TimedOutError(FirnError):
    """Time ran out. Nothing was done."""

    kind = "timeout"
    retry = "safe"


class StaleError(FirnError):
    """The answer to a delivery came too late."""

    kind = "stale"


class ProgramError(FirnError):
    """A fold or an upcaster failed, Python cannot parse an event, or the last event is hidden."""

    kind = "program"


class DecodeError(ProgramError):
    """An event or a state does not fit the class that it was to be read into.

    `field` is a JSON Pointer, or None if the type or the schema version is the cause. A state has no `type`.
    """

    revision: Revision | None = None
    type: str | None = None
    field: str | None = None


class DeletedSinceError(FirnError):
    """The append is stored already, and its stream was deleted since."""

    kind = "deleted-since"


class IncompleteError(FirnError):
    """An `erasure` has left personal data, or would."""

    kind = "incomplete"


class MissedError(FirnError):
    """Events of `stream` were truncated or scavenged before a subscription or a group got them."""

    kind = "missed"


_BY_KIND = {error.kind: error for error in FirnError.__subclasses__()}


def from_problem(problem: Json) -> FirnError:
    message = problem.get("detail") or problem.get("message", "")
    if problem["kind"] == InvalidError.kind and problem.get("constraint"):
        return ConstraintError(message, problem)
    return _BY_KIND.get(problem["kind"], FirnError)(message, problem)

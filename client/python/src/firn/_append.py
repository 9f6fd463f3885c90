"""Appending, and its result."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from uuid import UUID

from ._effects import Operation
from ._ids import command_uuid, derive_id, parse_node_uuid
from ._json import Json
from ._origin import current_origin
from ._parts import NewEvent, Part, captured, condition_points, encode
from ._points import Position, Recorded, Revision, timed_position
from ._repeat import earlier_forms
from ._session import Call, Session
from ._warnings import FirnWarning, warn
from .errors import FirnError, IdReusedError, InvalidError, UnknownError


@dataclass(frozen=True)
class Written:
    """What an append wrote to one stream: its last revision, and the ids of the events."""

    revision: Revision
    ids: tuple[UUID, ...]


@dataclass(frozen=True)
class Appended(Recorded):
    """The result of an append. With `repeated`, an earlier call stored the events."""

    position: Position
    time: datetime | None = None
    repeated: bool = False
    streams: dict[str, Written] = field(default_factory=dict)
    schedules: dict[str, str] = field(default_factory=dict)  # the state of each, by key
    partial: bool = False  # only from decide: the stream that it loaded lacks its beginning
    hidden: bool = field(default=False, compare=False)  # repeated, and some events can no longer be read
    doomed: dict[str, str] = field(default_factory=dict, compare=False)  # why a schedule cannot fire, by key


def append(session: Session, *parts: Part, command_id: str | UUID | None = None) -> Operation[Appended]:
    """Stores all parts or none. With the same command id and parts, a second call stores nothing."""
    command = command_uuid(command_id)
    first = None if command_id is None else next((part for part in parts if isinstance(part, NewEvent)), None)
    is_derived = first is not None and first.id is None
    # The mark keeps decide from taking this append for its own.
    mark = {"id": derive_id(command, 0)} if is_derived else {}
    return (yield from append_marked(session, parts, command, mark))


def append_marked(session: Session, parts: Sequence[Part], command: UUID, mark: Json) -> Operation[Appended]:
    """`mark` is what a node compares to tell a retry from another command. It may be empty."""
    parts = [captured(part) for part in parts]
    body = encode(parts, command, current_origin())
    session.rely_on(*condition_points(parts))
    try:
        return (yield from _send(session, body, command, mark))
    except IdReusedError:
        for earlier in (yield from earlier_forms(session, parts, command, body)):
            with suppress(IdReusedError, InvalidError):  # a schema may refuse a form that was not stored
                return (yield from _send(session, earlier, command, mark))
        raise


def warn_if_last_unchecked(answer: Json) -> None:
    if stream := answer.get("last_unchecked"):
        message = (
            "decide has stored its events, but could not check for a later match in streams such as"
            f' "{stream}". Events were removed or erased there, or the query lacks the new name of a renamed'
            " type. Look for a number that was issued twice; then add that name, or narrow the query"
        )
        warn(FirnWarning(message, "last_unchecked"))


def _send(session: Session, body: Json, command: UUID, mark: Json) -> Operation[Appended]:
    if mark:
        body = body | {"command": mark}
    call = Call("POST", "append", body=body, changes=True)
    try:
        try:
            return _appended((yield from session.call(call)))
        except FirnError, FirnWarning:  # the program has made that warning an error
            raise
        except Exception as error:  # the answer is garbled, or the client was closed before a retry
            if not call.may_be_applied:
                raise
            raise UnknownError(f"the append may be stored; retry it with the same ids: {error!r}") from error
    except UnknownError as error:
        error.command_id, error.ids = command, [event["id"] for event in body["events"]]
        raise


def _appended(answer: Json) -> Appended:
    warn_if_last_unchecked(answer)
    states, doomed = {}, {}
    for result in answer.get("schedules", ()):
        states[result["key"]] = result["state"]
        if "doomed" in result:
            doomed[result["key"]] = result["doomed"]
        if "warning" in result:
            warn(FirnWarning(f"the schedule {result['key']!r} is set, but {result['warning']}", "schedule"))
    for key, reason in doomed.items():
        warn(FirnWarning(f"the schedule {key!r} is set, but will be skipped: {reason}", "doomed_schedule"))
    return Appended(
        timed_position(answer["position"], answer.get("checkpoint_time")),
        datetime.fromisoformat(answer["time"]) if "time" in answer else None,
        answer["repeated"],
        {
            write["stream"]: Written(
                Revision(write["last_revision"]), tuple(map(parse_node_uuid, write["ids"]))
            )
            for write in answer["writes"]
        },
        states,
        hidden=answer.get("hidden", False),
        doomed=doomed,
    )

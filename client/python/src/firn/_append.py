"""Appending, and its result."""

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from uuid import UUID

from ._effects import Operation
from ._ids import command_uuid
from ._json import Json, parse_time
from ._origin import current_origin
from ._parts import Part, encode
from ._points import Position, Revision
from ._repeat import earlier_forms
from ._session import Call, Session
from .errors import IdReusedError, InvalidError, UnknownError


@dataclass(frozen=True)
class Written:
    """What an append wrote to one stream: its last revision, and the ids of the events."""

    revision: Revision
    ids: tuple[UUID, ...]


@dataclass(frozen=True)
class Appended:
    """The result of an append. With `repeated`, an earlier call stored the events."""

    position: Position
    time: datetime | None = None
    repeated: bool = False
    streams: dict[str, Written] = field(default_factory=dict)
    schedules: dict[str, str] = field(default_factory=dict)  # the state of each, by key
    partial: bool = False  # only from decide: the stream that it loaded lacks its beginning


def append(session: Session, *parts: Part, command_id: str | UUID | None = None) -> Operation[Appended]:
    """Stores all parts or none. With the same command id and parts, a second call stores nothing."""
    command = command_uuid(command_id)
    body = encode(parts, command, current_origin())
    try:
        return (yield from _send(session, body, command))
    except IdReusedError:
        for earlier in (yield from earlier_forms(session, parts, command, body)):
            with suppress(IdReusedError, InvalidError):  # a schema may refuse a form that was not stored
                return (yield from _send(session, earlier, command))
        raise


def _send(session: Session, body: Json, command: UUID) -> Operation[Appended]:
    try:
        answer = yield from session.call(Call("POST", "append", body=body, changes=True))
    except UnknownError as error:
        error.command_id, error.ids = command, [event["id"] for event in body["events"]]
        raise
    return Appended(
        Position(answer["position"]),
        parse_time(answer["time"]) if "time" in answer else None,
        answer["repeated"],
        {
            write["stream"]: Written(Revision(write["last_revision"]), tuple(map(UUID, write["ids"])))
            for write in answer["writes"]
        },
        {schedule["key"]: schedule["state"] for schedule in answer.get("schedules", ())},
    )

"""Stored events, and queries that select them."""

from base64 import b64decode
from collections.abc import Sequence
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any
from uuid import UUID

from ._answers import Unreadable
from ._classes import Types, type_names
from ._effects import Operation
from ._ids import parse_node_uuid
from ._json import Json, dumps, present
from ._points import (
    HasPosition,
    Point,
    Position,
    Recorded,
    Revision,
    format_point,
    position_of,
    timed_position,
)
from ._recurrence import Occurrence, parse_occurrence
from ._session import Session
from .errors import ProgramError

"""The data of events."""


@dataclass(frozen=True)
class Event[E = Any](Recorded):
    """A stored event. `data` is an instance of its class, parsed JSON, or bytes of another content type."""

    stream: str
    type: str
    data: E
    revision: Revision
    position: Position
    id: UUID
    time: datetime
    tags: tuple[str, ...] = ()
    metadata: Any = None
    schema: int = 0
    content_type: str = "application/json"
    correlation_id: str | None = None
    causation_id: str | None = None
    occurred: datetime | None = None
    actor: str | None = None
    fault: str | None = None  # why it could not be upcast (it is then as stored) or parsed (bytes)
    erased: bool = False  # an erasure has replaced personal fields

    @property
    def occurrence(self) -> Occurrence | None:
        """What the event stands for, if a recurring schedule has appended it."""
        return parse_occurrence(self.metadata)


_DEFAULTS: Json = {field.name: field.default for field in fields(Event)}  # in the order of the fields
_USUAL_FIELDS = len(_DEFAULTS)
_new, _set = object.__new__, object.__setattr__


def after_page(page: Json) -> Json:
    """Returns the parameters for the next page. They reveal a restore or a rollback of the store."""
    checks = {"history": page["history"], "checkpoint-time": page.get("checkpoint_time")}
    return checks | {"from": page["next"], "began": page.get("began")}


def parse_event(event: Json) -> Event:
    """Fills in the fields directly, because the constructor of a frozen class is slow."""
    values = _DEFAULTS | event
    values["revision"] = Revision(event["revision"])
    values["position"] = Position(event["position"])
    values["id"] = parse_node_uuid(event["id"])
    values["time"] = datetime.fromisoformat(event["time"])
    if "tags" in event:
        values["tags"] = tuple(event["tags"])
    if "occurred" in event:
        try:
            values["occurred"] = datetime.fromisoformat(event["occurred"])
        except ValueError:  # Firn has a year 0
            message = f"Python cannot represent the time at which it occurred, {event['occurred']}"
            values["occurred"], event = None, {"fault": {"message": message}} | event
    has_other_fields = len(values) != _USUAL_FIELDS or "fault" in event or "data" not in event
    if has_other_fields or type(values["data"]) is Unreadable or type(values["metadata"]) is Unreadable:
        values = {name: values[name] for name in _DEFAULTS} | _unusual_content(event)
    parsed = _new(Event)
    _set(parsed, "__dict__", values)
    return parsed


def _unusual_content(event: Json) -> Json:
    """Returns the data, the metadata and the fault, if any of them is not plain JSON."""
    content = {"fault": event["fault"].get("message", "it could not be upcast") if "fault" in event else None}
    for name in ("data", "metadata"):
        value = b64decode(event[f"{name}_base64"]) if f"{name}_base64" in event else event.get(name)
        if isinstance(value, Unreadable):
            content["fault"] = content["fault"] or f"Python cannot parse its {name}: {value.reason}"
            value = value.text
        content[name] = value
    return content


def fault_of(event: Event) -> ProgramError:
    place = {"stream": event.stream, "positions": [event.position]}
    which = f"{event.type} at revision {event.revision} of {event.stream!r}"
    return ProgramError(f"the event at position {event.position}, {which}: {event.fault}", place)


def names(value: str | Sequence[str]) -> list[str]:
    """A single string is one name, not a sequence of letters."""
    return [value] if isinstance(value, str) else list(value)


class Query:
    """Selects events with one of the types and all of the tags. `a | b` selects those of both."""

    def __init__(self, *, types: Types = (), tags: str | Sequence[str] = ()) -> None:
        self.items = [present(types=type_names(types) or None, tags=names(tags) or None)]
        if not self.items[0]:
            raise ValueError("the query is empty; pass types or tags, or use Query.all() for all events")

    @staticmethod
    def all() -> Query:
        """Selects every event outside the system streams."""
        query = object.__new__(Query)
        query.items = [{"all": True}]
        return query

    def __or__(self, other: Query) -> Query:
        either = object.__new__(Query)
        either.items = self.items + other.items
        return either

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Query) and self.items == other.items

    def __repr__(self) -> str:
        return f"Query({self.items})"


def selection(stream: str | None, category: str | None, prefix: str | None, query: Query | None) -> Json:
    if "" in (stream, category):  # it must not select everything
        raise ValueError("the name of the stream or category is empty; pass a name, or None for all")
    text = query and dumps({"items": query.items})
    return present(stream=stream, category=category, query=text, **{"stream-prefix": prefix})


def freshness(local: bool, wait_for: Position | HasPosition | None) -> Json:
    return present(local=local or None, **{"wait-for": position_of(wait_for)})


def head(
    session: Session,
    *,
    at: Point | None = None,
    local: bool = False,
    wait_for: Position | HasPosition | None = None,
) -> Operation[Position]:
    """Returns the last position of the store, now or at a moment."""
    session.rely_on(at, wait_for)
    answer = yield from session.get("head", at=format_point(at), **freshness(local, wait_for))
    return timed_position(answer["position"], answer.get("checkpoint_time"))


def fix_position(session: Session, params: Json) -> Operation[Position | None]:
    """Sets `at` to a position, so that all further pages are read as of it. Returns None if it was one."""
    at = params.get("at") or ""
    if at.startswith("@") or at.isdigit():
        return None
    now = yield from session.get("head", **{name: params.get(name) for name in ("at", "local", "wait-for")})
    params["at"] = format_point(position := Position(now["position"]))
    return position

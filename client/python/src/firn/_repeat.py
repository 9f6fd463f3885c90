"""Recognises a repeated append that differs from the stored one only in what this package fills in.

The first call may have had other correlation and causation ids, or none. If it was untyped, it may have
named schema version 1, or had no data where a class without fields has {}. So after id-reused the append
is sent again as that call would have sent it. The node still compares all that the caller has given. Only
the data of an event that was stored in an earlier schema version is compared here, as the upcasters
present it.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any
from uuid import UUID

from . import errors
from ._effects import Operation
from ._events import Event, parse_event
from ._fingerprint import canonical
from ._json import Json, dumps, loads
from ._origin import NO_ORIGIN, Origin
from ._parts import EncodedInstance, NewEvent, Part, SetSchedule, encode
from ._session import Session
from ._tracing import trace_of

_UNREADABLE = (errors.ForbiddenError, errors.NotFoundError, errors.DeletedError, errors.TombstonedError)

# What a stored event may have, if it cannot be read.
_GUESSES: list[Json] = [{"data": {}}, {}, {"data": {}, "schema": 1}, {"schema": 1}]


def earlier_forms(
    session: Session, parts: Sequence[Part], command: UUID, sent: Json
) -> Operation[list[Json]]:
    """Returns the bodies, other than `sent`, with which an earlier call may have stored the parts."""
    parts = yield from _before_upcasting(session, parts, sent)
    pairs = yield from _stored_events(session, encode(parts, command))
    found = {field: stored.get(field) for given, stored in pairs for field in _left_open(given)}
    origin = Origin(found.get("correlation_id"), found.get("causation_id"), trace_of(found.get("metadata")))
    by_type = {given["type"]: stored for given, stored in pairs}
    forms = [[_untyped(part, by_type, guess) for part in parts] for guess in _GUESSES]
    bodies = [encode(form, command, ids) for form in forms for ids in (origin, NO_ORIGIN)]
    distinct = {dumps(body): body for body in bodies}
    distinct.pop(dumps(sent), None)
    return list(distinct.values())


def _before_upcasting(session: Session, parts: Sequence[Part], sent: Json) -> Operation[Sequence[Part]]:
    """Gives a typed event the form that is stored under its id, if upcasters turn that into this event."""
    earlier = list(parts)
    events = [(i, part) for i, part in enumerate(parts) if isinstance(part, NewEvent)]
    for (i, part), encoded in zip(events, sent["events"], strict=True):
        if not isinstance(part.data, EncodedInstance) or (part.schema or 1) == 1:
            continue
        stored = yield from _find(session, encoded, raw=True)
        if stored is None or stored.schema == part.schema or isinstance(stored.data, bytes):
            continue
        upcast = yield from _find(session, encoded, raw=None)
        if upcast is None or upcast.fault or not _has_content(upcast, encoded):
            return parts
        earlier[i] = replace(part, type=stored.type, data=stored.data, schema=stored.schema or None)
    return earlier


def _find(session: Session, encoded: Json, raw: bool | None) -> Operation[Event | None]:
    with suppress(*_UNREADABLE):
        page = yield from session.get("events", id=str(encoded["id"]), raw=raw)
        return next((parse_event(e) for e in page["events"] if e["stream"] == encoded["stream"]), None)
    return None


def _has_content(event: Event, encoded: Json) -> bool:
    given = loads(dumps([encoded["type"], encoded["schema"], encoded.get("data")]))
    return canonical([event.type, event.schema, event.data]) == canonical(given)


def _untyped(part: Any, by_type: dict[str, Json], guess: Json) -> Any:
    """Gives a typed event the form of the stored event of its type."""
    if isinstance(part, SetSchedule):
        return replace(part, parts=[_untyped(inner, by_type, guess) for inner in part.parts])
    if not isinstance(part, NewEvent) or not isinstance(part.data, EncodedInstance):
        return part
    stored, data = by_type.get(part.type, guess), part.data
    schema = part.schema or (1 if stored.get("schema") == 1 else None)
    return replace(part, data=None if data == "{}" and stored.get("data") is None else data, schema=schema)


def _left_open(event: Json) -> tuple[str, ...]:
    """Returns the fields that the context fills in."""
    is_open = {
        "correlation_id": "correlation_id" not in event,
        "causation_id": "causation_id" not in event and "id" in event,  # a scheduled event has no id
        "metadata": trace_of(event.get("metadata")) is None,
    }
    return tuple(field for field in is_open if is_open[field])


def _stored_events(session: Session, body: Json) -> Operation[list[tuple[Json, Json]]]:
    """Pairs events with their stored copies, where these can be read. One stands for all of its kind."""
    pairs: list[tuple[Json, Json]] = []
    for change in body.get("schedules", ()):
        if "schedule" in change:
            with suppress(*_UNREADABLE):
                stored = yield from session.get("schedule", key=change["schedule"])
                if stored["id"] == str(change["id"]):
                    pairs += zip(change["events"], stored.get("events") or (), strict=False)
    for event in {(event["type"], _left_open(event)): event for event in body["events"]}.values():
        with suppress(*_UNREADABLE):
            page = yield from session.get("events", id=str(event["id"]), raw=True)
            pairs += [(event, stored) for stored in page["events"] if stored["stream"] == event["stream"]]
    return pairs

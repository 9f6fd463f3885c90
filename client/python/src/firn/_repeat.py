"""Recognises a repeated append that differs from the stored one only in what this package fills in.

A node compares correlation and causation ids too. But the first call may have come from another
delivery, from outside a handler, or from a client that set none. So after id-reused the append is
sent again as that call would have sent it. The node still compares all that the caller has given.
"""

from collections.abc import Sequence
from contextlib import suppress
from uuid import UUID

from . import errors
from ._effects import Operation
from ._json import Json, dumps
from ._origin import NO_ORIGIN, Origin
from ._parts import Part, encode
from ._session import Session
from ._tracing import trace_of

_UNREADABLE = (errors.ForbiddenError, errors.NotFoundError, errors.DeletedError, errors.TombstonedError)


def earlier_forms(
    session: Session, parts: Sequence[Part], command: UUID, sent: Json
) -> Operation[list[Json]]:
    """Returns the bodies, other than `sent`, with which an earlier call may have stored the parts."""
    stored = yield from _stored_origin(session, encode(parts, command))
    bodies = [
        encode(parts, command, origin, omit_empty=omit_empty)
        for origin in (stored, NO_ORIGIN)
        for omit_empty in (False, True)
    ]
    distinct = {dumps(body): body for body in bodies}
    distinct.pop(dumps(sent), None)
    return list(distinct.values())


def _stored_origin(session: Session, given: Json) -> Operation[Origin]:
    """Takes each field from a stored event for which the caller has left it open."""
    found: Json = {}
    for field in ("correlation_id", "causation_id", "metadata"):
        event = next((event for event in given["events"] if _is_open(event, field)), None)
        stored = event and (yield from _stored_event(session, event))
        if not stored and field != "causation_id":  # the cause of a scheduled event is its schedule
            stored = yield from _scheduled_event(session, given.get("schedules", ()), field)
        found[field] = stored and stored.get(field)
    return Origin(found["correlation_id"], found["causation_id"], trace_of(found["metadata"]))


def _is_open(event: Json, field: str) -> bool:
    return trace_of(event.get(field)) is None if field == "metadata" else field not in event


def _stored_event(session: Session, event: Json) -> Operation[Json | None]:
    with suppress(*_UNREADABLE):
        page = yield from session.get("events", id=str(event["id"]), raw=True)
        return next((stored for stored in page["events"] if stored["stream"] == event["stream"]), None)
    return None


def _scheduled_event(session: Session, changes: Sequence[Json], field: str) -> Operation[Json | None]:
    for change in changes:
        i = next((i for i, event in enumerate(change.get("events", ())) if _is_open(event, field)), None)
        if i is None:
            continue
        with suppress(*_UNREADABLE):
            stored = yield from session.get("schedule", key=change["schedule"])
            events: list[Json] = stored.get("events") or []
            if stored["id"] == str(change["id"]) and i < len(events):
                return events[i]
    return None

"""What is yet to happen for a stream."""

from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from ._effects import Operation
from ._json import Json
from ._points import Position, Revision
from ._schedules import Schedule, parse_schedule
from ._session import Session


@dataclass(frozen=True)
class StreamSchedule(Schedule):
    """A schedule that appends to the stream."""

    types: tuple[str, ...]  # of its events for this stream
    correlation_id: str | None  # of the first of them


@dataclass(frozen=True)
class EventStatus:
    """The state of an event in a group. A hidden event has no `id` and no `type`.

    `state` is pending, in_flight, retrying, parked, waiting, handled, dropped or passed.
    """

    revision: Revision
    position: Position
    id: UUID | None
    type: str | None
    state: str
    failures: int
    last_error: str  # empty if there is none, or if the event was erased or hidden since
    time: datetime | None  # the end of its lease, its next attempt, or when it was parked or dropped
    waits_for: Revision | None  # the event that is delivered before a waiting one


@dataclass(frozen=True)
class StreamGroup:
    """A consumer group's progress with the stream."""

    group: str
    paused: bool
    consumers: int
    may_consume: bool  # the caller may redeliver
    events: tuple[EventStatus, ...]
    more: bool  # there may be further unhandled events


@dataclass(frozen=True)
class Outstanding:
    """A stream's pending and failed schedules, by due time, and its groups, by name."""

    schedules: tuple[StreamSchedule, ...]
    more_schedules: bool
    schedules_paused: bool
    groups: tuple[StreamGroup, ...]
    restricted: bool  # the caller's permissions may hide schedules or groups


def outstanding(
    session: Session, stream: str, *, start: Revision | None = None, count: int | None = None
) -> Operation[Outstanding]:
    """Returns a stream's schedules, and the events that each group has not handled.

    With `count`, it returns the events of that many revisions from `start`, handled or not.
    """
    if isinstance(start, Position):
        raise TypeError(f"start got the position {start}; it takes a revision of the stream")
    answer = yield from session.get("outstanding", stream=stream, count=count, **{"from": start})
    return Outstanding(
        schedules=tuple(map(_parse_schedule, answer["schedules"])),
        more_schedules=answer["more_schedules"],
        schedules_paused=answer["schedules_paused"],
        groups=tuple(map(_parse_group, answer["groups"])),
        restricted=answer["restricted"],
    )


def _parse_schedule(item: Json) -> StreamSchedule:
    common = vars(parse_schedule(item))
    return StreamSchedule(**common, types=tuple(item["types"]), correlation_id=item.get("correlation_id"))


def _parse_group(item: Json) -> StreamGroup:
    plain = {name: item[name] for name in ("group", "paused", "consumers", "may_consume", "more")}
    return StreamGroup(**plain, events=tuple(map(_parse_status, item["events"])))


def _parse_status(item: Json) -> EventStatus:
    return EventStatus(
        revision=Revision(item["revision"]),
        position=Position(item["position"]),
        id=UUID(item["id"]) if "id" in item else None,
        type=item.get("type"),
        state=item["state"],
        failures=item["failures"],
        last_error=item["last_error"],
        time=datetime.fromisoformat(item["time"]) if "time" in item else None,
        waits_for=Revision(item["waits_for"]) if "waits_for" in item else None,
    )

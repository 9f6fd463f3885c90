"""Places in the store and in a stream."""

from datetime import date, datetime, timedelta
from typing import Literal, Protocol

from ._json import format_time


class Position(int):
    """A place in the whole store, from 1."""

    _time: datetime | None = None  # of the event there, if a node has given it with the position


class Revision(int):
    """A place in one stream, from 0."""


class HasPosition(Protocol):
    """An event, or the result of an append or a query."""

    @property
    def position(self) -> Position: ...


class Recorded:
    """A base of the results whose `time` is that of the store's event at their `position`."""


Point = Position | HasPosition | datetime | str
"""A point in time, inclusive. A string is as on the command line: "2026-03-01", "2h", "end"."""

Expect = Revision | Literal["any", "none", "exists"]


def position_of(point: Position | HasPosition | None) -> Position | None:
    if point is None or isinstance(point, Position):
        return point
    if isinstance(point, int):
        raise TypeError(f"{point} is not a position; write firn.Position({point}) if you mean a position")
    if not hasattr(point, "position"):
        raise TypeError(f"{point!r} is not a position; pass an event, a result or a firn.Position")
    return point.position


def timed_position(position: int, time: str | None) -> Position:
    """Returns the position of a result that has no time of its own."""
    timed = Position(position)
    if time is not None:
        timed._time = datetime.fromisoformat(time)
    return timed


def checkpoint_of(point: object) -> str | None:
    """Returns the position and the time by which a node tells whether it has lost a result."""
    position = getattr(point, "position", point)
    time = (isinstance(point, Recorded) and vars(point)["time"]) or getattr(position, "_time", None)
    return f"{position} {format_time(time)}" if time and position else None


def format_point(point: Point | Revision | None, stream: str | None = None) -> str | None:
    if point is None or isinstance(point, str):
        return point
    if isinstance(point, datetime):
        return format_time(point)
    if isinstance(point, date | timedelta):
        raise TypeError(f'{point!r} is not a valid time; pass a datetime, or text like "2026-03-01" or "2h"')
    if isinstance(point, Revision) and stream is not None:
        return str(point)
    position = position_of(point)  # type: ignore[arg-type]  # it refuses a revision
    return f"@{position}" if position else "start"


def checked_expect(expect: Expect | None) -> Expect | None:
    if isinstance(expect, Position):
        raise TypeError(f"expect got the position {expect}; it takes the stream's last revision")
    return expect

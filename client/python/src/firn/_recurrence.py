"""When a schedule is due, once or again and again."""

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any, Literal

from ._json import Json, format_duration, format_time, parse_duration, present

Due = datetime | date | timedelta | str
"""A moment, a day in the schedule's zone, or a time from now by the leader's clock, such as "14d"."""


@dataclass(frozen=True, kw_only=True)
class _Series:
    start: Due | None = None  # without it, setting the same rule again keeps the next due time
    until: datetime | date | None = None  # no occurrence is later; a date includes its day
    # One firing for all missed occurrences, or one for each. By default "all" if it fires at most daily.
    catch_up: Literal["once", "all"] | None = None


@dataclass(frozen=True)
class Every(_Series):
    """Makes a schedule fire after each interval of at least a second."""

    interval: timedelta | str

    def __post_init__(self) -> None:
        if not isinstance(self.interval, timedelta | str):
            raise TypeError(f'the interval is {self.interval!r}; pass a timedelta, or text such as "1h"')


@dataclass(frozen=True)
class Cron(_Series):
    """Makes a schedule fire by five cron fields in a time zone, as in Cron("0 6 1 * *", "Europe/Zurich")."""

    expression: str
    time_zone: str

    def __post_init__(self) -> None:
        if not isinstance(self.expression, str) or not isinstance(self.time_zone, str):
            raise TypeError(
                f'Cron got {self.expression!r} and {self.time_zone!r}; pass text, like "0 6 * * *" and "UTC"'
            )


@dataclass(frozen=True)
class Occurrence:
    """What one firing of a recurring schedule stands for."""

    due: datetime  # the latest occurrence whose time had come
    missed: int  # earlier ones that get no firing of their own
    first_due: datetime  # the earliest of those, or else `due`


def format_due(due: Due | None) -> str | None:
    if isinstance(due, _Series):
        raise TypeError(f"{due!r} is not a single due time; to change how a schedule recurs, use SetSchedule")
    if isinstance(due, timedelta):
        return format_duration(due) if due > timedelta(0) else "now"
    if isinstance(due, datetime):
        return format_time(due)
    return due.isoformat() if isinstance(due, date) else due


def encode_timing(due: Due | Every | Cron) -> Json:
    if not isinstance(due, Every | Cron):
        return {"due": format_due(due)}
    series = present(due=format_due(due.start), until=due.until, catch_up=due.catch_up)
    if isinstance(due, Cron):
        return series | {"cron": due.expression, "time_zone": due.time_zone}
    every = format_duration(due.interval) if isinstance(due.interval, timedelta) else due.interval
    return series | {"every": every}


def parse_recurrence(schedule: Json) -> Every | Cron | None:
    until = datetime.fromisoformat(schedule["until"]) if "until" in schedule else None
    if "every" in schedule:
        return Every(parse_duration(schedule["every"]), until=until, catch_up=schedule["catch_up"])
    if "cron" in schedule:
        return Cron(schedule["cron"], schedule["time_zone"], until=until, catch_up=schedule["catch_up"])
    return None


def parse_occurrence(metadata: Any) -> Occurrence | None:
    """Metadata can be anything, so a field of another form is no occurrence."""
    match metadata:
        case {"$occurrence": {"due": str(due), "missed": int(missed), "first_due": str(first_due)}}:
            try:
                return Occurrence(datetime.fromisoformat(due), missed, datetime.fromisoformat(first_due))
            except ValueError:
                return None
    return None

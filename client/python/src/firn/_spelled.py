"""Reads times, dates and UUIDs so that a typed event stores them again as they were spelled.

A datetime has no nanoseconds, leap second or year 0. It is then the nearest time, and the text has the rest.
"""

import re
from datetime import UTC, date, datetime, timezone
from uuid import UUID

# The store's validator also takes a sign in place of a leading zero.
_RFC_3339 = re.compile(
    r"(\d{4}-\d\d-\d\d)[Tt]((?:[\d+-]\d:){2}[\d+-]\d)(\.\d+)?([Zz]|[+-][\d+-]\d:[\d+-]\d)", re.ASCII
)
_SIGN = re.compile(r"[+-]")


class _ZoneName(str):
    """Many libraries refuse a subclass of datetime or of tzinfo, so the name of the zone carries the text."""

    text: str
    time: datetime


class _Date(date):
    text: str | None = None  # a date that is computed from this one has none


class _Uuid(UUID):
    text: str | None = None


def parse_time(text: str) -> datetime:
    try:
        time = datetime.fromisoformat(text)
    except ValueError:
        time = _nearest_time(text)
    else:
        if len(text) == 27 and text[10] == "T" and text[26] == "Z":  # as Firn would write it
            return time
    if (offset := time.utcoffset()) is None:
        raise ValueError
    if not _RFC_3339.fullmatch(text):
        return time
    name = _ZoneName(time.tzname())
    name.text, name.time = text, time
    return time.replace(tzinfo=timezone(offset, name))


def _nearest_time(text: str) -> datetime:
    if not (match := _RFC_3339.fullmatch(text)):
        raise ValueError
    day, clock, fraction, zone = match.groups("")
    clock, zone = _SIGN.sub("0", clock), zone[0].upper() + _SIGN.sub("0", zone[1:])
    if clock.endswith("60"):
        clock, fraction = clock[:-2] + "59", ".999999"
    time = datetime.fromisoformat(f"{parse_date(day)}T{clock}{fraction}{zone}")
    return datetime.min.replace(tzinfo=UTC) if day.startswith("0000") else time


def parse_date(text: str) -> date:
    if not text.startswith("0000-"):
        return date.fromisoformat(text)
    date.fromisoformat("2" + text[1:])  # the year 2000 has the same days
    first = _Date(1, 1, 1)
    first.text = text
    return first


def parse_uuid(text: str) -> UUID:
    if text.islower() or text.lower() != str(value := _Uuid(text)) or text == str(value):
        return UUID(text)
    vars(value)["text"] = text  # a UUID refuses assignments
    return value


def spelling_of(value: object) -> str | None:
    """Returns the text that a value was read from, unless Firn would write the same."""
    if isinstance(value, _Date | _Uuid):
        return value.text
    if isinstance(value, datetime) and type(value.tzinfo) is timezone:
        name = value.tzname()
        return name.text if isinstance(name, _ZoneName) and name.time == value else None
    return None

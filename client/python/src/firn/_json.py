"""JSON that keeps every digit, and times that keep their zone."""

import json
import re
from collections.abc import Mapping
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any
from uuid import UUID

Json = dict[str, Any]


class Encoded(str):
    """JSON that `dumps` writes as it is."""


def loads(text: str | bytes) -> Any:
    """Parses JSON. Numbers with a fraction or an exponent become Decimal."""
    return json.loads(text, parse_float=Decimal)


def dumps(value: object) -> str:
    """Encodes JSON, with Decimal as a number, and datetime, date and UUID as strings."""
    if isinstance(value, Encoded):
        return str(value)
    if isinstance(value, Decimal):
        exponent = value.as_tuple().exponent
        if not isinstance(exponent, int):
            raise ValueError(f"JSON cannot represent {value}; store it as a string")
        return format(value, "f") if -100 < exponent <= 0 else str(value)
    if isinstance(value, Mapping):
        for key in value:
            if not isinstance(key, str):
                raise TypeError(f"the key {key!r} would be read back as a string; convert it with str()")
        return "{" + ",".join(f"{dumps(key)}:{dumps(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(dumps, value)) + "]"
    if isinstance(value, datetime):
        value = format_time(value)
    elif isinstance(value, date | UUID):
        value = str(value)
    return json.dumps(value, ensure_ascii=False, allow_nan=False)


def present(**members: object) -> Json:
    """Returns the members that are not None."""
    return {name: value for name, value in members.items() if value is not None}


def format_time(time: datetime) -> str:
    if time.utcoffset() is None:
        raise ValueError(f"the time {time} has no time zone; add one, such as tzinfo=timezone.utc")
    return time.astimezone(timezone.utc).isoformat(timespec="microseconds").replace("+00:00", "Z")


def parse_time(text: str) -> datetime:
    # Python 3.10 takes no Z, and only fractions of three or six digits.
    text = re.sub(r"\.(\d+)", lambda fraction: "." + fraction[1].ljust(6, "0")[:6], text)
    return datetime.fromisoformat(text.replace("Z", "+00:00"))


def format_duration(duration: timedelta | None) -> str | None:
    return None if duration is None else f"{duration.total_seconds():.6f}s"


def parse_duration(text: str) -> timedelta:
    seconds = {"ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}
    parts = re.findall(r"([\d.]+)(\D+)", text)
    return timedelta(seconds=sum(float(number) * seconds[unit] for number, unit in parts))

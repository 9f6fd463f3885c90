"""JSON that keeps every digit, and times that keep their zone."""

import json
import re
from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from json.encoder import encode_basestring
from math import isfinite
from typing import Any
from uuid import UUID

Json = dict[str, Any]

EXPONENT_MAX = 1000  # of the numbers that a schema accepts; 1e999999999 takes long to become an int


class Encoded(str):
    """JSON that `dumps` writes as it is."""


_decode_start = json.JSONDecoder(parse_float=Decimal).raw_decode


def loads(text: str | bytes) -> Any:
    """Parses JSON. Numbers with a fraction or an exponent become Decimal."""
    if type(text) is bytes and text.startswith(b'{"') and text[2:3] != b"\0":  # so it is UTF-8
        decoded = text.decode("utf-8", "surrogatepass")
        value, end = _decode_start(decoded)
        if decoded[end:] in ("", "\n"):
            return value
    return json.loads(text, parse_float=Decimal)  # slower, because it makes a decoder for each call


def loads_request(text: str | bytes | bytearray) -> Any:
    """Like `loads`, for text that anybody may have sent."""
    return json.loads(text, parse_float=_bounded_decimal, parse_constant=int)  # int refuses NaN


def _bounded_decimal(text: str) -> Decimal:
    if abs(int(text.lower().partition("e")[2] or 0)) > EXPONENT_MAX:
        raise ValueError(f"a number has an exponent beyond {EXPONENT_MAX}")
    return Decimal(text)


def dumps(value: object) -> str:
    """Encodes JSON, with Decimal as a number, and datetime, date and UUID as strings."""
    if type(value) is str:
        return encode_basestring(value)
    if type(value) is dict:
        return _dump_object(value)
    if type(value) is int or (type(value) is float and isfinite(value)):
        return repr(value)
    if type(value) is list:
        return "[" + ",".join(map(dumps, value)) + "]"
    if type(value) is UUID:
        return '"' + str(value) + '"'
    if isinstance(value, Encoded):
        return str(value)
    if isinstance(value, Decimal):
        exponent = value.as_tuple().exponent
        if not isinstance(exponent, int):
            raise ValueError(f"JSON cannot represent {value}; store it as a string")
        return format(value, "f") if -100 < exponent <= 0 else str(value)
    if isinstance(value, Mapping):
        return _dump_object(value)
    if isinstance(value, list | tuple):
        return "[" + ",".join(map(dumps, value)) + "]"
    if isinstance(value, datetime):
        value = format_time(value)
    elif isinstance(value, date | UUID):
        value = str(value)
    elif isinstance(value, int):  # also a position or a revision
        return ("true" if value else "false") if isinstance(value, bool) else int.__repr__(value)
    return "null" if value is None else json.dumps(value, ensure_ascii=False, allow_nan=False)


def _dump_object(value: Mapping[Any, object]) -> str:
    fields = []
    for key, item in value.items():
        if not isinstance(key, str):
            raise TypeError(f"the key {key!r} would be read back as a string; convert it with str()")
        name = encode_basestring(key) if type(key) is str else dumps(key)
        fields.append(f"{name}:{encode_basestring(item) if type(item) is str else dumps(item)}")
    return "{" + ",".join(fields) + "}"


def present(**members: object) -> Json:
    """Returns the members that are not None."""
    return {name: value for name, value in members.items() if value is not None}


def format_time(time: datetime) -> str:
    if time.utcoffset() is None:
        raise ValueError(f"the time {time} has no time zone; add one, such as tzinfo=UTC")
    with suppress(OverflowError):  # in UTC, it is before the year 1 or after 9999
        time = time.astimezone(UTC)
    return time.isoformat(timespec="microseconds").replace("+00:00", "Z")


def format_duration(duration: timedelta | None) -> str | None:
    return None if duration is None else f"{duration.total_seconds():.6f}s"


def parse_duration(text: str) -> timedelta:
    seconds = {"ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}
    parts = re.findall(r"([\d.]+)(\D+)", text)
    return timedelta(seconds=sum(float(number) * seconds[unit] for number, unit in parts))

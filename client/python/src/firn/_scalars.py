"""Decodes single JSON values, by the rules of _decode.py."""

import re
from collections.abc import Callable
from datetime import date, datetime
from decimal import Decimal
from math import isfinite
from types import NoneType
from typing import Any
from uuid import UUID

from ._misfit import Misfit
from ._spelled import parse_date, parse_time, parse_uuid

_NUMBER = re.compile(r"-?[0-9]+(\.[0-9]+)?([eE][-+]?[0-9]+)?")
_DIGITS_MAX = 4300  # as in Python's own conversion from text
_KINDS = {
    NoneType: "null",
    bool: "a boolean",
    int: "an integer",
    Decimal: "a fraction",
    str: "a string",
    list: "a list",
    dict: "an object",
}


def _decimal(value: int | Decimal | str) -> Decimal:
    if isinstance(value, str) and not _NUMBER.fullmatch(value):
        raise ValueError
    return Decimal(value)


def _integer(value: int | Decimal) -> int:
    if isinstance(value, Decimal) and (value.adjusted() >= _DIGITS_MAX or not _is_whole(value)):
        raise ValueError
    return int(value)


def _is_whole(value: int | Decimal) -> bool:
    return isinstance(value, int) or value == value.to_integral_value()


def _float(value: int | Decimal) -> float:
    if not isfinite(number := float(value)):
        raise ValueError
    return number


def refuse_rounding(value: Any, data: Any, path: str) -> None:
    """A fraction is read as the nearest float, but a whole number may be an id or a count."""
    if not isinstance(value, float) or type(data) not in (int, Decimal) or not _is_whole(data):
        return
    is_nearest = value == float(Decimal(data))  # else a validator has chosen the value
    if is_nearest and data not in (Decimal(value), Decimal(repr(value))):
        raise Misfit(path, "a float would round this number; make the field an int or a Decimal")


# For each annotation: what it takes in words and as JSON types, and the conversion.
SCALARS: dict[object, tuple[str, tuple[type, ...], Callable[[Any], Any]]] = {
    NoneType: ("null", (NoneType,), lambda _: None),
    bool: ("a boolean", (bool,), bool),
    int: ("an integer", (int, Decimal), _integer),
    str: ("a string", (str,), str),
    float: ("a number", (int, Decimal), _float),
    Decimal: ("a number", (int, Decimal, str), _decimal),
    datetime: ("a time with a zone", (str,), parse_time),
    date: ("a date", (str,), parse_date),
    UUID: ("a UUID", (str,), parse_uuid),
    bytes: ("bytes", (bytes,), bytes),  # only a column has them
}


def decode_scalar(annotation: type, data: Any) -> Any:
    expected, accepted, convert = SCALARS[annotation]
    if type(data) not in accepted:
        raise Misfit("", f"expected {expected}, found {_kind(data)}")
    try:
        value = convert(data)
    except ValueError, ArithmeticError:
        raise Misfit("", f"expected {expected}, found {_kind(data)} that is not one") from None
    if annotation is float:
        refuse_rounding(value, data, "")
    return value


def decode_float(data: Any) -> Any:
    """Below 2^53, a float is finite and rounds no whole number."""
    if type(data) is Decimal and -9e15 < (number := float(data)) < 9e15:
        return number
    return decode_scalar(float, data)


def decode_double(data: Any) -> Any:
    if type(data) not in (int, Decimal):
        raise Misfit("", f"expected a number, found {_kind(data)}")
    number = float(Decimal(data))  # of an int, it could overflow
    return number if isfinite(number) else data


def require(kind: type, data: Any) -> None:
    if not isinstance(data, kind):
        raise Misfit("", f"expected {_KINDS[kind]}, found {_kind(data)}")


def _kind(data: Any) -> str:
    return _KINDS.get(type(data), "bytes")

"""Parses a node's answers. Firn stores JSON that Python refuses, which must not spoil a whole page."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import InvalidOperation
from json import JSONDecodeError
from typing import Any

from ._json import loads
from .errors import TooLargeError

_USERS_OWN = ("data", "metadata", "state", "rows")
_DEPTH_MAX = 8  # of the API's own objects and lists
_TOKEN = re.compile(rb'"[^"\\]*(?:\\.[^"\\]*)*"|[][{}:,]')


@dataclass(frozen=True)
class Unreadable:
    """Takes the place of a user's JSON value that is beyond Python's limits."""

    text: bytes
    reason: str


def readable(value: Any, what: str) -> Any:
    if isinstance(value, Unreadable):
        raise TooLargeError(f"Python cannot parse {what}: {value.reason}")
    return value


def parse_answer(text: bytes, field: str = "", depth: int = 0) -> Any:
    """Raises ValueError if the text is not an answer."""
    try:
        return loads(text)
    except JSONDecodeError, UnicodeDecodeError:
        raise
    except RecursionError:
        reason = "it is nested too deeply; flatten it, or read it in a thread with a larger stack"
    except InvalidOperation:
        reason = "an exponent is too large for Decimal; store the number as a string"
    except ValueError:
        reason = "an integer has too many digits; store it as a string, or see sys.set_int_max_str_digits"
    text = text.strip()
    if field in _USERS_OWN:
        return Unreadable(text, reason)
    if depth == _DEPTH_MAX:
        raise ValueError(reason)
    items = [(name, parse_answer(item, name, depth + 1)) for name, item in _split(text)]
    return dict(items) if text.startswith(b"{") else [item for _, item in items]


def _split(text: bytes) -> Iterator[tuple[str, bytes]]:
    """Yields the fields of an object, or the items of a list with empty names."""
    depth, start, name = 0, 1, ""
    for match in _TOKEN.finditer(text):
        token = match[0]
        if depth == 1 and token == b":":
            name, start = loads(text[start : match.start()]), match.end()
        elif depth == 1 and token in (b",", b"]", b"}"):
            yield name, text[start : match.start()]
            start = match.end()
        if token in (b"[", b"{"):
            depth += 1
        elif token in (b"]", b"}"):
            depth -= 1
            if depth == 0:
                return
    raise ValueError("the text is not a complete object or list")

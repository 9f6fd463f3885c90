"""Fingerprints of what a command loads and was given. docs/internals/decisions/command-ids.md defines them.

They are keyed by the command id, which no node sees.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from decimal import Decimal
from typing import Any
from uuid import UUID, uuid5

from ._encode import encode_input
from ._events import Query
from ._input_names import with_names
from ._json import dumps, loads

_UTC_TIME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d*?)0*Z", re.ASCII)


def target_fingerprint(command: UUID, target: str | Query, category: str | None, prefix: str | None) -> UUID:
    stream, items = (target, []) if isinstance(target, str) else ("", target.items)
    if any(item.get("all") for item in items):
        items = []
    query = _set(f"[{_names(item.get('types', ()))},{_names(item.get('tags', ()))}]" for item in items)
    return uuid5(
        command, f"target[{_quoted(stream)},{_quoted(category or '')},{_quoted(prefix or '')},{query}]"
    )


@dataclass(frozen=True)
class InputForms:
    """The fingerprints of an input with the names of its classes, and without."""

    named: UUID
    unnamed: UUID

    @property
    def fingerprint(self) -> UUID:
        """The one that is stored. With names, it has a half of each form, and version 8."""
        if self.named == self.unnamed:
            return self.named
        return UUID(self.any_class.hex[:16] + self.named.hex[16:])

    @property
    def any_class(self) -> UUID:
        """Matches a stored input that has the same values, and any names."""
        digits = self.unnamed.hex
        return UUID(f"{digits[:12]}8{digits[13:16]}{'0' * 16}")


def input_forms(command: UUID, value: object) -> InputForms:
    data = encode_input(value)
    return InputForms(input_fingerprint(command, with_names(value, data)), input_fingerprint(command, data))


def input_fingerprint(command: UUID, value: object) -> UUID:
    """Returns that of the JSON alone."""
    return uuid5(command, "input" + canonical(loads(dumps(encode_input(value)))))


def _names(names: Iterable[str]) -> str:
    return _set(map(_quoted, names))


def _set(texts: Iterable[str]) -> str:
    return f"[{','.join(sorted(set(texts)))}]"


def _quoted(text: str) -> str:
    """Uses hexadecimal, because languages escape and sort other characters differently."""
    return f'"{text.encode().hex()}"'


def canonical(value: Any) -> str:
    if isinstance(value, dict):
        fields = sorted(f"{_quoted(key)}:{canonical(item)}" for key, item in value.items())
        return "{" + ",".join(fields) + "}"
    if isinstance(value, list):
        return f"[{','.join(map(canonical, value))}]"
    if isinstance(value, str):
        time = _UTC_TIME.fullmatch(value)
        return _quoted(f"{time[1]}.{time[2]}".removesuffix(".") + "Z" if time else value)
    return dumps(value) if value is None or isinstance(value, bool) else _number(Decimal(value))


def _number(number: Decimal) -> str:
    """Decimal.normalize would round to the context's precision."""
    sign, digits, exponent = number.as_tuple()
    significant = "".join(map(str, digits)).rstrip("0")
    if not significant:
        return "0"
    return f"{'-' * sign}{significant}e{int(exponent) + len(digits) - len(significant)}"

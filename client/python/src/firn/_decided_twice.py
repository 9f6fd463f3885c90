"""Compares a stored event with what two calls of a decision have returned."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Any

from ._classes import is_declared
from ._encode import encode_instance
from ._events import Event, names
from ._json import dumps, loads
from ._parts import NewEvent, Part

_BEGINS_LIKE_UUID = re.compile(r"[0-9a-f]{8}-")
_BEGINS_WITH_DATE = re.compile(r"\d{4}-\d\d-\d\d($|[T ]\d\d:)")
_YEAR_SECONDS = 366 * 24 * 60 * 60


@dataclass(frozen=True)
class DecidedTwice:
    """What differs between the calls is random or depends on the clock, so it may be anything."""

    a: NewEvent
    b: NewEvent

    def fits_outline(self, event: Event) -> bool:
        """Compares stream, type and tags. It allows fewer tags, because an erasure drops some."""
        places = zip(_place(event), _place(self.a), _place(self.b), strict=True)
        tags = set(names(self.a.tags))
        steady = tags.intersection(names(self.b.tags))
        has_tags = len(set(event.tags) - steady) <= len(tags - steady)
        return has_tags and all(a != b or stored == a for stored, a, b in places)

    def fits(self, event: Event) -> bool:
        """Ignores times, since two calls in quick succession may read the same one from the clock."""
        return self.fits_outline(event) and (
            event.erased or self._fits_data(event, lambda value: _is_time(value, event.time))
        )

    def fits_exactly(self, event: Event) -> bool:
        return self.fits_outline(event) and not event.erased and self._fits_data(event, lambda _: False)

    def _fits_data(self, event: Event, ignores: Callable[[Any], bool]) -> bool:
        stored = {} if event.data is None else event.data
        forms = zip(_forms(self.a.data), _forms(self.b.data), strict=False)
        return any(_fits_value(stored, a, b, ignores) for a, b in forms)


def pair_up(first: list[Part], second: list[Part]) -> list[DecidedTwice]:
    """Returns nothing if the calls differ in their number of events."""
    a, b = ([part for part in parts if isinstance(part, NewEvent)] for parts in (first, second))
    return list(map(DecidedTwice, a, b, strict=True)) if len(a) == len(b) else []


def _place(event: Event | NewEvent) -> tuple[str, str, str]:
    """The beginning of a UUID is no category, and may be a time."""
    category, dash, _ = event.stream.partition("-")
    return event.stream, category if dash and not _BEGINS_LIKE_UUID.match(event.stream) else "", event.type


def _forms(data: Any) -> list[Any]:
    """Returns the data as it may have been stored."""
    if isinstance(data, bytes):
        try:
            return [data, loads(data)]
        except ValueError:
            return [data]
    form = encode_instance(data) if is_declared(type(data)) else data
    return [{} if form is None else loads(dumps(form))]


def _fits_value(stored: Any, a: Any, b: Any, ignores: Callable[[Any], bool]) -> bool:
    of_stored, of_a, of_b = _parts(stored), _parts(a), _parts(b)
    if not of_a or of_a.keys() != of_b.keys():
        are_ignored = ignores(stored) and ignores(a)
        return bool(are_ignored or a != b or a == stored)
    return of_stored.keys() == of_a.keys() and all(
        _fits_value(of_stored[key], of_a[key], of_b[key], ignores) for key in of_a
    )


def _parts(value: Any) -> dict[Any, Any]:
    if isinstance(value, list):
        return dict(enumerate(value))
    return value if isinstance(value, dict) else {}


def _is_time(value: Any, recorded: datetime) -> bool:
    """Takes a number for a Unix time if it is within a year of the event."""
    if isinstance(value, int | Decimal):
        seconds = (float(Decimal(value)) / per_second for per_second in (1, 1e3, 1e6, 1e9))
        return any(abs(each - recorded.timestamp()) < _YEAR_SECONDS for each in seconds)
    return isinstance(value, str) and bool(_BEGINS_WITH_DATE.match(value))

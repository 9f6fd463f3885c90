"""Lets handlers store as JSON what the client decodes, and leaves the application's connections as they are.

The application's own encoder comes first. Only what it refuses goes to `dumps`.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from typing import Any

from .._dump import dumps


def extended(encode: Callable[[Any], str]) -> Callable[[Any], str]:
    def either(value: object) -> str:
        try:
            return encode(value)
        except TypeError:
            return dumps(value)

    return either


@contextmanager
def extended_psycopg(connection: Any) -> Iterator[None]:
    from psycopg.adapt import PyFormat
    from psycopg.types.json import Json, Jsonb

    adapters = connection.adapters
    forms = PyFormat.BINARY, PyFormat.TEXT, PyFormat.AUTO  # the last that is registered serves %s
    former = [(wrapper, adapters.get_dumper(wrapper, form)) for wrapper in (Json, Jsonb) for form in forms]
    try:
        for wrapper, dumper in former:
            adapters.register_dumper(wrapper, _extended_dumper(dumper))
        yield
    finally:
        for wrapper, dumper in former:
            adapters.register_dumper(wrapper, dumper)


@cache
def _extended_dumper(base: Any) -> type:
    return type(base.__name__, (base,), {"_dumps": staticmethod(extended(base._dumps))})

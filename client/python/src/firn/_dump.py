"""JSON of all that the client decodes, for the application and for the drivers of projections."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, partial
from typing import Any

from . import _encode, _json, _misfit


def dumps(value: object) -> str:
    """Encodes JSON as an append does: Decimal as a number, and an event's class with its stored names."""
    return dumps_after(_json.dumps, value)


def dumps_after(encode: Callable[[Any], str], value: object) -> str:
    """Encodes only what `encode` refuses, which may be the application's own choice."""
    try:
        return encode(value)
    except TypeError:
        with suppress(_misfit.Misfit):
            return _json.dumps(_encode.encode_value(value))
        raise


@contextmanager
def exact_json_in_psycopg(adapters: Any) -> Iterator[None]:
    """The application shares the connection, so it gets its own dumpers back."""
    from psycopg.types.json import Json, Jsonb

    former = [(cls, adapters.get_dumper(cls, form)) for cls in (Json, Jsonb) for form in "bts"]  # %s last
    for cls, dumper in former:
        adapters.register_dumper(cls, _exact_dumper(dumper))
    try:
        yield
    finally:
        for cls, dumper in former:
            adapters.register_dumper(cls, dumper)


@cache
def _exact_dumper(base: Any) -> type:
    return type(base.__name__, (base,), {"_dumps": staticmethod(partial(dumps_after, base._dumps))})

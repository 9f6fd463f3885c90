"""Gives stored events the instances of a reader's classes."""

from annotationlib import Format
from collections.abc import Callable
from dataclasses import dataclass
from inspect import signature
from typing import Any, get_args, get_origin, get_type_hints

from ._classes import declaration_of, is_declared
from ._decode import Decoder, alternatives, decoder_of_class
from ._events import Event, fault_of
from ._misfit import Misfit
from ._pydantic import is_pydantic
from ._stored import is_typeless, marks_of
from .errors import DecodeError

UNTYPED: Any = Any
"""The default of `events` and `into`: data stays parsed JSON."""


@dataclass(frozen=True)
class UnknownType:
    """As a member of `events`, it takes the data of the types that have no class there."""

    data: Any


@dataclass(frozen=True)
class ErasedData:
    """As a member of `events`, it takes the data that an erasure has left unfit for its class."""

    data: Any


class EventClasses:
    """The union that one call has got as `events`."""

    def __init__(self, union: Any, called: str = "`events`") -> None:
        self._called = called  # in messages
        if isinstance(union, list | tuple):
            raise TypeError("events got a list; pass a union, such as Issued | Paid")
        self._untyped = union is UNTYPED
        members = [] if self._untyped else [union] if is_declared(union) else alternatives(union)
        self._takes_unknown, self._takes_erased = UnknownType in members, ErasedData in members
        self._by_type: dict[str, dict[int, type]] = {}
        self._decoders: dict[tuple[str, int], Decoder] = {}  # by type and schema version
        for cls in members:
            if cls not in (UnknownType, ErasedData):
                self._add(cls)

    def _add(self, cls: type) -> None:
        declared = declaration_of(cls)
        other = self._by_type.setdefault(declared.type, {}).setdefault(declared.schema, cls)
        if other is not cls:
            raise TypeError(
                f"{other!r} and {cls!r} are both {declared.type} in version {declared.schema};"
                " read with only one of them"
            )
        self._decoders[declared.type, declared.schema] = decoder_of_class(cls, declared.ignores_extra)

    def accepts(self, type: str) -> bool:
        return self._untyped or self._takes_unknown or type in self._by_type

    def decode(self, event: Event) -> Event:
        """Changes the event, which must be newly parsed."""
        if self._untyped:
            return event
        values = event.__dict__
        if values["fault"] is not None:
            raise fault_of(event)
        data, schema = values["data"], values["schema"] or 1
        if (decoder := self._decoders.get((values["type"], schema))) is None:
            values["data"] = self._without_class(event, schema)
            return event
        try:
            if values["erased"] and data in (None, {}) and _has_fields(self._by_type[event.type][schema]):
                raise Misfit("", "all fields are gone")  # defaults must not pass for its values
            if data is None:
                values["data"] = _without_data(decoder, self._by_type[event.type][schema])
            else:
                values["data"] = decoder(data)
        except Misfit as misfit:
            if not (event.erased and self._takes_erased):
                raise _mismatch(
                    event, self._by_type[event.type][schema], misfit, self._called
                ) from misfit.__cause__
            values["data"] = ErasedData(data)
        return event

    def _without_class(self, event: Event, schema: int) -> UnknownType:
        versions = self._by_type.get(event.type)
        if versions is None:
            if self._takes_unknown:
                return UnknownType(event.data)
            raise _error(event, f"has no class; add one to {self._called}, or add firn.UnknownType")
        known = " and ".join(f"{cls.__name__} is version {n}" for n, cls in versions.items())
        add_class = f"add a class with schema={schema} to {self._called}"
        if schema > max(versions):
            remedy = f"update this program before an upcaster or a writer produces it: {add_class}"
        else:
            remedy = f"add an upcaster, or {add_class}"
        raise _error(event, f"has schema version {schema}, but {known}; {remedy}")


def _has_fields(cls: type) -> bool:
    is_root = not is_pydantic(cls) and marks_of(cls).root
    return not is_root and bool(signature(cls, annotation_format=Format.FORWARDREF).parameters)


def _without_data(decoder: Decoder, cls: type) -> Any:
    """No data counts as an object without fields, unless the class takes null."""
    if not is_pydantic(cls) and (marks_of(cls).root or (is_typeless(cls) and marks_of(cls).required)):
        return decoder(None)
    return decoder({})


def _mismatch(event: Event, cls: type, misfit: Misfit, union: str) -> DecodeError:
    remedy = f"; it was erased, so add firn.ErasedData to {union}" if event.erased else ""
    return _error(event, f"does not match {cls.__name__}: {misfit}{remedy}", misfit.path)


def _error(event: Event, problem: str, field: str | None = None) -> DecodeError:
    message = f"the event {event.type} at revision {event.revision} of {event.stream!r} {problem}"
    error = DecodeError(message, {"stream": event.stream, "positions": [event.position]})
    error.revision, error.type, error.field = event.revision, event.type, field
    return error


def check_untyped(function: Callable[..., object], generic: type) -> None:
    """Refuses a function that is annotated with `generic[Paid]` or the like, but would get plain JSON.

    Type checkers cannot see this mistake, and a `match` on the data would silently find nothing.
    """
    try:
        hints = get_type_hints(function)
    except Exception:  # its annotations cannot be resolved, or it is no plain function
        return
    for name, hint in hints.items():
        if get_origin(hint) is generic and any(map(is_declared, alternatives(get_args(hint)[0]))):
            raise TypeError(f"the parameter {name!r} expects typed events; pass their classes as events=")

"""Declares a class as an event. The declaration is on the class, so there is no registry."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, is_dataclass
from types import UnionType
from typing import Any, ClassVar, Literal, Protocol, get_args

from ._pydantic import is_pydantic
from ._stored import is_generated_model

_ATTRIBUTE = "__firn_event__"


class _Dataclass(Protocol):
    __dataclass_fields__: ClassVar[dict[str, Any]]


class _Model(Protocol):
    def model_dump(self) -> dict[str, Any]: ...


Instance = _Dataclass | _Model
"""An instance of a class that is declared with `event`."""

Types = str | type | UnionType | Sequence[str | type | UnionType]
"""One or more event types, as names, classes or a union of classes."""


@dataclass(frozen=True)
class Declaration:
    type: str
    schema: int
    ignores_extra: bool


def event[C: type](
    type: str, *, schema: int = 1, extra: Literal["forbid", "ignore"] = "forbid"
) -> Callable[[C], C]:
    """Declares a dataclass or a pydantic model as the data of an event type in a schema version.

    Reading a field that the class lacks is an error, unless `extra` is "ignore".
    """
    if not isinstance(type, str) or not type:
        raise TypeError('the event type has no name; write it like @firn.event("Paid")')
    if schema < 1:
        raise ValueError(f"the schema version of {type} is {schema}; use 1 or higher")
    if extra not in ("forbid", "ignore"):
        raise ValueError(f'extra is {extra!r}; pass "forbid" or "ignore"')

    def declare(cls: C) -> C:
        if not is_record(cls):
            raise TypeError(
                f"{cls.__name__} is neither a dataclass nor a pydantic 2 model;"
                " put @firn.event above @dataclass"
            )
        if _ATTRIBUTE in vars(cls):
            raise TypeError(f"{cls.__name__} is declared twice; use one class for each type and version")
        setattr(cls, _ATTRIBUTE, Declaration(type, schema, extra == "ignore"))
        return cls

    return declare


def is_record(cls: object) -> bool:
    return isinstance(cls, type) and (is_dataclass(cls) or is_pydantic(cls) or is_generated_model(cls))


def is_declared(cls: object) -> bool:
    """A subclass does not inherit the declaration, since it may have other fields."""
    return isinstance(cls, type) and _ATTRIBUTE in vars(cls)


def declaration_of(cls: object) -> Declaration:
    if not is_declared(cls):
        raise TypeError(f"{cls!r} is not the class of an event; declare it with @firn.event")
    declaration: Declaration = getattr(cls, _ATTRIBUTE)
    return declaration


def type_names(types: Types) -> list[str]:
    """The classes of several versions of a type give its name once."""
    names: list[str] = []
    for one in [types] if isinstance(types, str | type | UnionType) else types:
        if isinstance(one, str):
            names.append(one)
            continue
        for cls in get_args(one) if isinstance(one, UnionType) else [one]:
            if (name := declaration_of(cls).type) not in names:
                names.append(name)
    return names

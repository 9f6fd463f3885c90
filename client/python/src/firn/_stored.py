"""Annotations that say how a field of a dataclass, or of a generated model, is stored."""

from dataclasses import MISSING, dataclass, fields
from enum import Enum
from functools import lru_cache
from typing import Annotated, Any, Final, Literal, TypeAlias, TypeVar, get_args, get_origin, get_type_hints

T = TypeVar("T")

OMIT_NONE, _OTHERS, _ROOT, NEAREST = object(), object(), object(), object()

# A `type` statement would hide the mark from get_type_hints.
Omittable: TypeAlias = Annotated[T | None, OMIT_NONE]  # noqa: UP040
"""As in `tip: Omittable[int] = None`. The field is left out of the data if it is None."""

Others: TypeAlias = Annotated[dict[str, object], _OTHERS]  # noqa: UP040
"""It has the fields of the data that the class does not declare."""

Root: TypeAlias = Annotated[T, _ROOT]  # noqa: UP040
"""As in `root: Root[list[str]]`. The only field of its class is the whole data."""

Double: TypeAlias = Annotated[float, NEAREST]  # noqa: UP040
"""A float that reads every number as the nearest one. A number beyond its range stays as it is."""


class Absent(Enum):
    """As in `phone: str | Absent | None = ABSENT`, where null and no field mean different things."""

    ABSENT = "absent"

    def __bool__(self) -> Literal[False]:
        return False


ABSENT: Final = Absent.ABSENT


@dataclass(frozen=True)
class StoredAs:
    """As in `from_: Annotated[str, StoredAs("from")]`. The data has the field under this name."""

    name: str


def typeless[C: type](cls: C) -> C:
    """For a schema with properties and no type. In an event, a value that is no object stays as it is."""
    setattr(cls, "__firn_typeless__", True)  # noqa: B010
    return cls


def is_typeless(cls: type) -> bool:
    return hasattr(cls, "__firn_typeless__")


def is_generated_model(cls: object) -> bool:
    """Firn reads and writes the models of firn.pydantic as it does dataclasses."""
    return hasattr(cls, "__firn_model__")


@dataclass(frozen=True)
class Marks:
    stored: dict[str, str]  # the name in the data, by attribute; `others` is not among them
    required: list[str]  # the names in the data whose attributes have no default
    left_out: dict[str, Absent | None]  # by attribute, the value that leaves its field out
    others: str | None  # an attribute
    root: str | None  # an attribute
    are_plain: bool  # each attribute is always stored, and under its name


def hints_of(cls: Any) -> dict[str, Any]:
    if not is_generated_model(cls):
        return get_type_hints(cls, include_extras=True)
    return {name: field.rebuild_annotation() for name, field in cls.model_fields.items()}


@lru_cache(maxsize=1024)
def marks_of(cls: Any) -> Marks:
    try:
        hints = hints_of(cls)
    except NameError, TypeError:  # a local class may be a command's input, which is only written
        hints = {field.name: field.type for field in fields(cls)}
    defaults = _defaults(cls)
    marks = {name: _marks_in(hints[name]) for name in defaults}
    others, root = (next((name for name in marks if mark in marks[name]), None) for mark in (_OTHERS, _ROOT))
    stored = {name: name for name in marks if name != others}
    stored |= {name: m.name for name in stored for m in marks[name] if isinstance(m, StoredAs)}
    if is_generated_model(cls):
        stored |= {name: field.alias for name, field in cls.model_fields.items() if field.alias is not None}
        others = "model_extra" if cls.model_config.get("extra") == "allow" else None
        root = "root" if cls.__pydantic_root_model__ else None
    if len(set(stored.values())) < len(stored):
        raise TypeError(f"two fields of {cls.__name__} are stored under one name; correct their StoredAs")
    left_out: dict[str, Absent | None] = {name: None for name in stored if OMIT_NONE in marks[name]}
    left_out |= {name: ABSENT for name in stored if defaults[name] is ABSENT}
    required = [key for name, key in stored.items() if defaults[name] is MISSING]
    are_plain = not (left_out or others or root) and list(stored) == list(stored.values())
    return Marks(stored, required, left_out, others, root, are_plain)


def _defaults(cls: Any) -> dict[str, Any]:
    """Returns the default of each stored attribute, or its factory, or MISSING."""
    if is_generated_model(cls):
        return {name: MISSING if f.is_required() else f.default for name, f in cls.model_fields.items()}
    return {f.name: f.default_factory if f.default is MISSING else f.default for f in fields(cls) if f.init}


def _marks_in(hint: Any) -> tuple[object, ...]:
    return get_args(hint)[1:] if get_origin(hint) is Annotated else ()

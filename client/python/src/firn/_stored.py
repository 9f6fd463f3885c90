"""Annotations that say how a field of a dataclass is stored."""

from dataclasses import dataclass, fields
from enum import Enum
from functools import lru_cache
from typing import Annotated, Any, Final, Literal, TypeAlias, TypeVar, get_args, get_origin, get_type_hints

T = TypeVar("T")

_OMIT_NONE = object()

# A `type` statement would hide the mark from get_type_hints.
Omittable: TypeAlias = Annotated[T | None, _OMIT_NONE]  # noqa: UP040
"""As in `tip: Omittable[int] = None`. The field is left out of the data if it is None."""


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


@dataclass(frozen=True)
class Marks:
    names: dict[str, str]  # in the data, by attribute, where these differ
    left_out: dict[str, Absent | None]  # by attribute, the value that leaves its field out

    def __bool__(self) -> bool:
        return bool(self.names or self.left_out)


@lru_cache(maxsize=1024)
def marks_of(cls: Any) -> Marks:
    try:
        hints = get_type_hints(cls, include_extras=True)
    except NameError, TypeError:  # a local class may be a command's input, which is only written
        hints = {field.name: field.type for field in fields(cls)}
    marks = {field.name: _marks_in(hints[field.name]) for field in fields(cls)}
    names = {name: m.name for name, own in marks.items() for m in own if isinstance(m, StoredAs)}
    if len({names.get(name, name) for name in marks}) < len(marks):
        raise TypeError(f"two fields of {cls.__name__} are stored under one name; correct their StoredAs")
    left_out: dict[str, Absent | None] = {name: None for name, own in marks.items() if _OMIT_NONE in own}
    return Marks(names, left_out | {field.name: ABSENT for field in fields(cls) if field.default is ABSENT})


def _marks_in(hint: Any) -> tuple[object, ...]:
    return get_args(hint)[1:] if get_origin(hint) is Annotated else ()

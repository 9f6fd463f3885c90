"""The bases of the models that `firn types --pydantic` writes.

A model checks its bounds when it is made, as from a request. Firn reads a stored event into it without
them, because they may have been others when the event was stored.
"""

from collections.abc import Callable
from decimal import Decimal, localcontext
from functools import lru_cache, partial, reduce
from operator import or_
from types import NoneType
from typing import Annotated, Any, ClassVar, Literal, Self, TypeAlias, TypeVar, get_args, get_origin

import pydantic
from pydantic.json_schema import SkipJsonSchema
from pydantic_core import PydanticCustomError

from ._decode import alternatives, decoder_of_class
from ._json import EXPONENT_MAX, loads_request
from ._misfit import Misfit
from ._scalars import SCALARS
from ._stored import ABSENT, OMIT_NONE, Absent, Double, hints_of, marks_of

__all__ = ["Json", "MayBeAbsent", "Model", "Omittable", "RootModel"]

T = TypeVar("T")


def _hide_default(schema: dict[str, Any]) -> None:
    schema.pop("default", None)


def _exact(value: Any) -> Any:
    """Returns JSON with Decimal for each float, as Firn reads it."""
    if type(value) is dict:
        return {name: _exact(item) for name, item in value.items()}
    if type(value) is list:
        return list(map(_exact, value))
    if type(value) is float and not (value := Decimal(repr(value))).is_finite():
        raise _error("expected a finite number")
    return value


def _as_numbers(value: Any) -> Any:
    """Pydantic dumps a Decimal as a string. That stays so only if a float would round it."""
    if type(value) is dict:
        return {name: _as_numbers(item) for name, item in value.items()}
    if type(value) is list:
        return list(map(_as_numbers, value))
    return float(value) if type(value) is Decimal and Decimal(repr(float(value))) == value else value


Json: TypeAlias = Annotated[  # noqa: UP040
    object, pydantic.BeforeValidator(_exact), pydantic.PlainSerializer(_as_numbers, when_used="json")
]
"""Any value. Its fractions are of the type Decimal."""

Omittable: TypeAlias = Annotated[  # noqa: UP040
    T | SkipJsonSchema[None],
    OMIT_NONE,
    pydantic.Field(exclude_if=lambda value: value is None, json_schema_extra=_hide_default),
]
"""Like `firn.Omittable`, and a dump leaves the field out too."""

MayBeAbsent: TypeAlias = Annotated[  # noqa: UP040
    T | SkipJsonSchema[pydantic.InstanceOf[Absent]],
    pydantic.Field(exclude_if=lambda value: value is ABSENT, json_schema_extra=_hide_default),
]
"""As in `phone: MayBeAbsent[str | None] = firn.ABSENT`. A dump leaves the field out if it is ABSENT."""

_FLOAT_DIGITS = 15  # a float holds any number with so many


class _Base(pydantic.BaseModel):
    __firn_model__: ClassVar[bool] = True

    model_config = pydantic.ConfigDict(
        frozen=True,
        allow_inf_nan=False,
        protected_namespaces=(),
        serialize_by_alias=True,
        use_attribute_docstrings=True,
    )

    @classmethod
    def model_validate_json(cls, json_data: str | bytes | bytearray, **options: Any) -> Self:
        """Pydantic's own parser passes each fraction through a float."""
        try:
            data = loads_request(json_data)
        except ValueError, RecursionError:
            return super().model_validate_json(json_data, **options)  # for its error
        return cls.model_validate(data, **options)

    @pydantic.field_validator("*", mode="wrap")
    @classmethod
    def _convert_field(cls, value: Any, check: Callable[[Any], Any], info: pydantic.ValidationInfo) -> Any:
        with localcontext(prec=4 * EXPONENT_MAX):  # multiple_of divides, by default to 28 digits
            return check(_converters(cls)[info.field_name or "root"](value))


class Model(_Base):
    """An object. It takes JSON values by the rules of the store, so "3" is no integer and 5 is no time."""

    __pydantic_extra__: dict[str, Json] = pydantic.Field(init=False)

    def __init__(self, /, **values: Any) -> None:
        """Only the constructor takes an attribute's name, such as from_. In JSON, that is another field."""
        stored = marks_of(self.__class__).stored
        super().__init__(**{stored.get(name, name): value for name, value in values.items()})

    vars(__init__)["__pydantic_base_init__"] = True  # or pydantic would call it for JSON too


class RootModel[R](_Base, pydantic.RootModel[R]):
    """The data of an event that is not one object."""


@lru_cache(maxsize=1024)
def _converters(cls: type) -> dict[str, Callable[[Any], Any]]:
    return {name: _converter(hint) for name, hint in hints_of(cls).items()}


def _converter(annotation: Any) -> Callable[[Any], Any]:
    """Converts the scalars of a field. Pydantic then checks their bounds, and makes the nested models."""
    members = [member for member in alternatives(annotation) if member is not NoneType]
    scalars = [m for m in members if m in SCALARS or m is Double or get_origin(m) is Literal]
    decode = partial(_scalar, decoder_of_class(reduce(or_, scalars), False)) if scalars else None
    items = {get_origin(m): _converter(get_args(m)[-1]) for m in members if get_origin(m) in (list, dict)}

    def convert(value: Any) -> Any:
        if item := items.get(type(value)):
            return list(map(item, value)) if type(value) is list else {k: item(v) for k, v in value.items()}
        return decode(value) if decode and type(value) in (str, bool, int, float, Decimal) else value

    return convert


def _scalar(decode: Callable[[Any], Any], given: Any) -> Any:
    try:
        value = decode(data := _exact(given))
    except Misfit as misfit:
        raise _error(misfit.reason) from None
    if type(value) is Decimal and abs(value.adjusted()) > EXPONENT_MAX:
        raise _error(f"the number has an exponent beyond {EXPONENT_MAX}")
    is_from_float = type(given) is float and type(value) is not float
    if is_from_float and max(len(data.normalize().as_tuple().digits), data.adjusted() + 1) > _FLOAT_DIGITS:
        raise _error("a float may have rounded this number; send a string, or use firn.fastapi.ExactRoute")
    return value


def _error(reason: str) -> PydanticCustomError:
    return PydanticCustomError("firn", "{reason}", {"reason": reason})

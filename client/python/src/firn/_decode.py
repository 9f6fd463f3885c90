"""Makes instances from parsed JSON, by their annotations. It converts nothing that could be a mistake."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import MISSING, fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from math import isfinite
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from . import _pydantic
from ._json import parse_time
from ._misfit import Misfit, child

_INTEGER = re.compile(r"0|-?[1-9][0-9]*")
_NUMBER = re.compile(r"-?[0-9]+(\.[0-9]+)?([eE][-+]?[0-9]+)?")
_DIGITS_MAX = 4300  # as in Python's own conversion from text
_ABSENT_FROM_STATE = (
    "the field is missing; check the fold's rules and set it in its initial state, or make the field optional"
)
_KINDS = {
    NoneType: "null",
    bool: "a boolean",
    int: "an integer",
    Decimal: "a fraction",
    str: "a string",
    list: "a list",
    dict: "an object",
}


def _decimal(value: int | Decimal | str) -> Decimal:
    if isinstance(value, str) and not _NUMBER.fullmatch(value):
        raise ValueError
    return Decimal(value)


def _integer(value: int | Decimal) -> int:
    if isinstance(value, Decimal) and (value.adjusted() >= _DIGITS_MAX or not _is_whole(value)):
        raise ValueError
    return int(value)


def _is_whole(value: int | Decimal) -> bool:
    return isinstance(value, int) or value == value.to_integral_value()


def _float(value: int | Decimal) -> float:
    if not isfinite(number := float(value)):
        raise ValueError
    return number


def _refuse_rounding(value: Any, data: Any, path: str) -> None:
    """A fraction is read as the nearest float, but a whole number may be an id or a count."""
    if not isinstance(value, float) or type(data) not in (int, Decimal) or not _is_whole(data):
        return
    is_nearest = value == float(Decimal(data))  # else a validator has chosen the value
    if is_nearest and data not in (Decimal(value), Decimal(repr(value))):
        raise Misfit(path, "a float would round this number; make the field an int or a Decimal")


def _time(text: str) -> datetime:
    time = parse_time(text)
    if time.utcoffset() is None:
        raise ValueError
    return time


# For each annotation: what it takes in words and as JSON types, and the conversion.
_SCALARS: dict[object, tuple[str, tuple[type, ...], Callable[[Any], Any]]] = {
    NoneType: ("null", (NoneType,), lambda _: None),
    bool: ("a boolean", (bool,), bool),
    int: ("an integer", (int, Decimal), _integer),
    str: ("a string", (str,), str),
    float: ("a number", (int, Decimal), _float),
    Decimal: ("a number", (int, Decimal, str), _decimal),
    datetime: ("a time with a zone", (str,), _time),
    date: ("a date", (str,), date.fromisoformat),
    UUID: ("a UUID", (str,), UUID),
}


def decode(annotation: Any, data: Any, ignores_extra: bool = False) -> Any:
    """Raises Misfit if the data does not fit, and TypeError if no data could."""
    return _Decoder(ignores_extra, has_defaults=True).value(annotation, data, "")


def decode_state(annotation: Any, data: Any) -> Any:
    """A default would hide that a fold has not set the field. So only an optional one may be absent."""
    return _Decoder(ignores_extra=False, has_defaults=False).value(annotation, data, "")


def alternatives(annotation: Any) -> list[Any]:
    """Returns the members of a union, or the one type, without aliases."""
    if get_origin(annotation) in (Union, UnionType):
        return [one for member in get_args(annotation) for one in alternatives(member)]
    if get_origin(annotation) is Annotated:
        return alternatives(get_args(annotation)[0])
    if hasattr(annotation, "__supertype__"):  # a NewType
        return alternatives(annotation.__supertype__)
    if type(annotation).__name__ == "TypeAliasType":  # of typing or of typing_extensions
        return alternatives(annotation.__value__)
    return [NoneType if annotation is None else annotation]


class _Decoder:
    def __init__(self, ignores_extra: bool, has_defaults: bool) -> None:
        self._ignores_extra, self._has_defaults = ignores_extra, has_defaults

    def value(self, annotation: Any, data: Any, path: str) -> Any:
        """Of a union, the first member that fits is taken."""
        members = alternatives(annotation)
        if data is None and NoneType in members:
            return None
        if isinstance(data, Decimal):  # 2.0 is an int only if it can be nothing else
            members.sort(key=lambda member: member is int)
        misfits = []
        for member in [member for member in members if member is not NoneType] or members:
            try:
                return self._single(member, data, path)
            except Misfit as misfit:
                misfits.append(misfit)
        raise max(misfits, key=lambda misfit: misfit.path.count("/"))

    def _single(self, annotation: Any, data: Any, path: str) -> Any:
        origin, args = get_origin(annotation) or annotation, get_args(annotation)
        if origin in (Any, object):
            return data
        if origin in _SCALARS:
            return _scalar(origin, data, path)
        if origin is Literal:
            return _choice(args, data, path)
        if origin in (list, Sequence, set, frozenset, tuple):
            return self._items(origin, args, data, path)
        if origin in (dict, Mapping):
            return self._mapping(args or (str, Any), data, path)
        if isinstance(origin, type) and issubclass(origin, Enum):
            return _choice(list(origin), data, path)
        if _pydantic.is_pydantic(origin):
            return self._model(origin, data, path)
        if isinstance(origin, type) and is_dataclass(origin):
            return self._dataclass(origin, data, path)
        if isinstance(origin, str):
            raise TypeError(
                f'{path}: Python 3.10 cannot resolve list["{origin}"]; quote the whole annotation'
            )
        raise TypeError(f"{path or 'the data'} has the type {annotation!r}, which Firn cannot read from JSON")

    def _items(self, origin: Any, args: tuple[Any, ...], data: Any, path: str) -> Any:
        _require(list, data, path)
        if origin is not tuple or not args or args[-1] is ...:
            args = (args[0] if args else Any,) * len(data)
        if len(args) != len(data):
            raise Misfit(path, f"expected {len(args)} items, found {len(data)}")
        items = [self.value(args[i], item, child(path, i)) for i, item in enumerate(data)]
        return items if origin is Sequence else origin(items)

    def _mapping(self, args: tuple[Any, ...], data: Any, path: str) -> dict[Any, Any]:
        _require(dict, data, path)
        mapping = {}
        for name, item in data.items():
            place = child(path, name)
            mapping[self._key(args[0], name, place)] = self.value(args[1], item, place)
        if len(mapping) < len(data):
            raise Misfit(path, "two keys decode to the same value")
        return mapping

    def _key(self, annotation: Any, name: str, path: str) -> Any:
        try:
            return self.value(annotation, name, path)
        except Misfit:
            if not _INTEGER.fullmatch(name):
                raise
        return self.value(annotation, int(name), path)

    def _model(self, cls: type, data: Any, path: str) -> Any:
        if not self._has_defaults and isinstance(data, dict) and not _pydantic.is_root(cls):
            data = _completed(data, _pydantic.annotations(cls, data), path)
        instance = _pydantic.validate(cls, data, path, self._ignores_extra)
        for value, source, place in _pydantic.sources(instance, data, path):
            if source is MISSING and value is not None and not self._has_defaults:
                raise Misfit(place, _ABSENT_FROM_STATE)
            _refuse_rounding(value, source, place)
            if isinstance(source, dict) and not self._ignores_extra:
                _pydantic.refuse_dropped_fields(value, source, place)
        return instance

    def _dataclass(self, cls: type, data: Any, path: str) -> Any:
        _require(dict, data, path)
        annotations, required = _fields_of(cls)
        if not self._has_defaults:
            data = _completed(data, annotations, path)
        for name in required:
            if name not in data:
                raise Misfit(child(path, name), "the field is missing")
        values = {}
        for name, item in data.items():
            if name in annotations:
                values[name] = self.value(annotations[name], item, child(path, name))
            elif not self._ignores_extra:
                raise Misfit(child(path, name), f"{cls.__name__} has no such field")
        try:
            return cls(**values)
        except ValueError as error:  # of __post_init__
            raise Misfit(path, f"{cls.__name__} rejects the value: {error}") from error


def _completed(data: dict[str, Any], annotations: dict[str, Any], path: str) -> dict[str, Any]:
    """Returns a state with null for each absent field, all of which must be optional."""
    for name, annotation in annotations.items():
        if name not in data and NoneType not in alternatives(annotation):
            raise Misfit(child(path, name), _ABSENT_FROM_STATE)
    return dict.fromkeys(annotations) | data


@lru_cache(maxsize=1024)
def _fields_of(cls: type) -> tuple[dict[str, Any], list[str]]:
    """Returns the annotations of the stored fields, and the names of those without a default."""
    hints, stored = get_type_hints(cls), [field for field in fields(cls) if field.init]
    required = [f.name for f in stored if f.default is MISSING and f.default_factory is MISSING]
    return {field.name: hints[field.name] for field in stored}, required


def _scalar(annotation: type, data: Any, path: str) -> Any:
    expected, accepted, convert = _SCALARS[annotation]
    if type(data) not in accepted:
        raise Misfit(path, f"expected {expected}, found {_kind(data)}")
    try:
        value = convert(data)
    except (ValueError, ArithmeticError):
        raise Misfit(path, f"expected {expected}, found {_kind(data)} that is not one") from None
    _refuse_rounding(value, data, path)
    return value


def _choice(choices: Sequence[Any], data: Any, path: str) -> Any:
    values = [choice.value if isinstance(choice, Enum) else choice for choice in choices]
    for choice, value in zip(choices, values, strict=True):
        if value == data and isinstance(value, bool) == isinstance(data, bool):
            return choice
    raise Misfit(path, f"expected one of {', '.join(map(repr, values))}")


def _require(kind: type, data: Any, path: str) -> None:
    if not isinstance(data, kind):
        raise Misfit(path, f"expected {_KINDS[kind]}, found {_kind(data)}")


def _kind(data: Any) -> str:
    return _KINDS.get(type(data), "bytes")

"""Makes instances from parsed JSON, by their annotations. It converts nothing that could be a mistake.

An annotation is turned into a function once, and that of a class is kept. The functions for fields and
items are made on first use, because a type may contain itself.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import MISSING, dataclass, fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from functools import cache, lru_cache, partial
from math import isfinite
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from . import _pydantic
from ._json import parse_time
from ._misfit import Misfit, child

Decoder = Callable[[Any], Any]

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


@dataclass(frozen=True)
class _Rules:
    ignores_extra: bool
    has_defaults: bool


class _Unsupported(Misfit):
    """No data could fit. Unions do not try another member, and the caller gets a TypeError."""


def decoder_of(annotation: Any, ignores_extra: bool = False, has_defaults: bool = True) -> Decoder:
    """The function raises Misfit if the data does not fit, and TypeError if no data could."""
    decoder = _decoder(annotation, _Rules(ignores_extra, has_defaults))

    def decode(data: Any) -> Any:
        try:
            return decoder(data)
        except _Unsupported as error:
            raise TypeError(f"{error.path or 'the data'}{error.reason}") from None

    return decode


@lru_cache(maxsize=1024)
def decoder_of_class(cls: type, ignores_extra: bool) -> Decoder:
    """Other annotations cannot be keys: `int | float` equals `float | int`."""
    return decoder_of(cls, ignores_extra)


def decode_state(annotation: Any, data: Any) -> Any:
    """A default would hide that a fold has not set the field. So only an optional one may be absent."""
    return decoder_of(annotation, has_defaults=False)(data)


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


def _decoder(annotation: Any, rules: _Rules) -> Decoder:
    """Of a union, the first member that fits is taken."""
    members = alternatives(annotation)
    if len(members) == 1:
        return _single(members[0], rules)
    is_optional = NoneType in members
    pairs = [(member, _single(member, rules)) for member in members if member is not NoneType]
    # 2.0 is an int only if it can be nothing else.
    for_fractions = sorted(pairs, key=lambda pair: pair[0] is int)

    def decode(data: Any) -> Any:
        if data is None and is_optional:
            return None
        misfits = []
        for _, decoder in for_fractions if isinstance(data, Decimal) else pairs:
            try:
                return decoder(data)
            except _Unsupported:
                raise
            except Misfit as misfit:
                misfits.append(misfit)
        raise max(misfits, key=lambda misfit: misfit.path.count("/"))

    return decode if pairs else _single(NoneType, rules)


def _single(annotation: Any, rules: _Rules) -> Decoder:
    origin, args = get_origin(annotation) or annotation, get_args(annotation)
    if origin in (Any, object):
        return lambda data: data
    if origin is float:
        return _fast_float
    if origin in _SCALARS:
        return partial(_scalar, origin)
    if origin is Literal:
        return _choice(args)
    if origin in (list, Sequence, set, frozenset, tuple):
        return _items(origin, args, rules)
    if origin in (dict, Mapping):
        return _mapping(args or (str, Any), rules)
    if isinstance(origin, type) and issubclass(origin, Enum):
        return _choice(list(origin))
    if _pydantic.is_pydantic(origin):
        return partial(_model, origin, rules)
    if isinstance(origin, type) and is_dataclass(origin):
        return _dataclass(origin, rules)
    if isinstance(origin, str):
        return partial(_refuse, f': Python 3.10 cannot resolve list["{origin}"]; quote the whole annotation')
    return partial(_refuse, f" has the type {annotation!r}, which Firn cannot read from JSON")


def _refuse(reason: str, _data: Any) -> None:
    raise _Unsupported("", reason)


def _items(origin: Any, args: tuple[Any, ...], rules: _Rules) -> Decoder:
    is_fixed = origin is tuple and bool(args) and args[-1] is not ...
    decoders = cache(lambda: [_decoder(arg, rules) for arg in (args if is_fixed else args[:1] or [Any])])

    def decode(data: Any) -> Any:
        _require(list, data)
        if is_fixed and len(args) != len(data):
            raise Misfit("", f"expected {len(args)} items, found {len(data)}")
        items = []
        try:
            for decoder, item in zip(decoders() if is_fixed else decoders() * len(data), data, strict=True):
                items.append(decoder(item))
        except Misfit as misfit:
            misfit.move_under(len(items))
            raise
        return items if origin in (list, Sequence) else origin(items)

    return decode


def _mapping(args: tuple[Any, ...], rules: _Rules) -> Decoder:
    decoders = cache(lambda: (_decoder(args[0], rules), _decoder(args[1], rules)))

    def decode(data: Any) -> dict[Any, Any]:
        _require(dict, data)
        (key, value), mapping = decoders(), {}
        for name, item in data.items():
            try:
                mapping[_key(key, name)] = value(item)
            except Misfit as misfit:
                misfit.move_under(name)
                raise
        if len(mapping) < len(data):
            raise Misfit("", "two keys decode to the same value")
        return mapping

    return decode


def _key(decoder: Decoder, name: str) -> Any:
    try:
        return decoder(name)
    except Misfit as misfit:
        if isinstance(misfit, _Unsupported) or not _INTEGER.fullmatch(name):
            raise
    return decoder(int(name))


def _model(cls: type, rules: _Rules, data: Any) -> Any:
    if not rules.has_defaults and isinstance(data, dict) and not _pydantic.is_root(cls):
        data = _completed(data, _pydantic.annotations(cls, data))
    instance = _pydantic.validate(cls, data, "", rules.ignores_extra)
    for value, source, place in _pydantic.sources(instance, data, ""):
        if source is MISSING and value is not None and not rules.has_defaults:
            raise Misfit(place, _ABSENT_FROM_STATE)
        _refuse_rounding(value, source, place)
        if isinstance(source, dict) and not rules.ignores_extra:
            _pydantic.refuse_dropped_fields(value, source, place)
    return instance


@lru_cache(maxsize=1024)
def _dataclass(cls: type, rules: _Rules) -> Decoder:
    @cache
    def plan() -> tuple[dict[str, Any], dict[str, None], dict[str, Decoder], dict[str, type]]:
        """Returns the annotations, the required fields, the decoders, and the types that need none."""
        hints, stored = get_type_hints(cls), [field for field in fields(cls) if field.init]
        annotations = {field.name: hints[field.name] for field in stored}
        required = {f.name: None for f in stored if f.default is MISSING and f.default_factory is MISSING}
        decoders = {name: _decoder(hint, rules) for name, hint in annotations.items()}
        firsts = {name: alternatives(hint)[0] for name, hint in annotations.items()}
        return annotations, required, decoders, {n: t for n, t in firsts.items() if t in (str, int, bool)}

    def decode(data: Any) -> Any:
        if type(data) is not dict:
            _require(dict, data)
        annotations, required, decoders, unchanged = plan()
        if not rules.has_defaults:
            data = _completed(data, annotations)
        if not required.keys() <= data.keys():
            raise Misfit(
                child("", next(name for name in required if name not in data)), "the field is missing"
            )
        values = data.copy()
        for name, item in data.items():
            if type(item) is unchanged.get(name):
                continue
            if name in decoders:
                try:
                    values[name] = decoders[name](item)
                except Misfit as misfit:
                    misfit.move_under(name)
                    raise
            elif rules.ignores_extra:
                del values[name]
            else:
                raise Misfit(child("", name), f"{cls.__name__} has no such field")
        try:
            return cls(**values)
        except ValueError as error:  # of __post_init__
            raise Misfit("", f"{cls.__name__} rejects the value: {error}") from error

    return decode


def _completed(data: dict[str, Any], annotations: dict[str, Any]) -> dict[str, Any]:
    """Returns a state with null for each absent field, all of which must be optional."""
    for name, annotation in annotations.items():
        if name not in data and NoneType not in alternatives(annotation):
            raise Misfit(child("", name), _ABSENT_FROM_STATE)
    return dict.fromkeys(annotations) | data


def _scalar(annotation: type, data: Any) -> Any:
    expected, accepted, convert = _SCALARS[annotation]
    if type(data) not in accepted:
        raise Misfit("", f"expected {expected}, found {_kind(data)}")
    try:
        value = convert(data)
    except (ValueError, ArithmeticError):
        raise Misfit("", f"expected {expected}, found {_kind(data)} that is not one") from None
    if annotation is float:
        _refuse_rounding(value, data, "")
    return value


def _fast_float(data: Any) -> Any:
    """Below 2^53, a float is finite and rounds no whole number."""
    if type(data) is Decimal and -9e15 < (number := float(data)) < 9e15:
        return number
    return _scalar(float, data)


def _choice(choices: Sequence[Any]) -> Decoder:
    values = [choice.value if isinstance(choice, Enum) else choice for choice in choices]

    def decode(data: Any) -> Any:
        for choice, value in zip(choices, values, strict=True):
            if value == data and isinstance(value, bool) == isinstance(data, bool):
                return choice
        raise Misfit("", f"expected one of {', '.join(map(repr, values))}")

    return decode


def _require(kind: type, data: Any) -> None:
    if not isinstance(data, kind):
        raise Misfit("", f"expected {_KINDS[kind]}, found {_kind(data)}")


def _kind(data: Any) -> str:
    return _KINDS.get(type(data), "bytes")

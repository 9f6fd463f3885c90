"""Turns the instance of an event into data, as an untyped append would have it."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import MISSING, fields
from datetime import UTC, date, datetime
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from typing import Any, NamedTuple
from uuid import UUID

from . import _pydantic
from ._classes import declaration_of, is_declared, is_record
from ._decode import annotations_of, decoder_of_class, exact_types
from ._json import dumps, loads
from ._misfit import Misfit, child
from ._plain_classes import is_plain
from ._spelled import spelling_of
from ._stored import is_generated_model, marks_of

_Scalar = str | int | float | Decimal | date | UUID | None
_Dump = Callable[[object, str], Any]
_CHECK_SERIALIZER = "; check the field's serializer for JSON, and with ser_json_bytes also set val_json_bytes"


class _Way(NamedTuple):
    dump: _Dump = _pydantic.dump
    in_model: bool = False
    keeps_spelling: bool = True


def encode_instance(instance: object) -> Any:
    """Reads the data back, so that nothing is stored which its own class would refuse or misread."""
    if (data := _flat(instance)) is not None:
        return data
    if isinstance(root := _root_of(instance), bytes):
        return root
    name = type(instance).__name__
    try:
        return _checked(instance, _pydantic.dump)
    except Misfit as error:
        misfit = error
    try:
        unserialized = _checked(instance, _pydantic.dump_without_serializers)
    except Misfit as other:
        advice = _CHECK_SERIALIZER if str(other) != str(misfit) else ""
        raise ValueError(f"this {name} cannot be stored: {misfit}{advice}") from None
    # A serializer for JSON is the cause. One that rounds gives the same data again; others are misread.
    with suppress(Misfit):
        data = _plain(instance, "", _Way())
        if dumps(_plain(_read_back(instance, data), "", _Way())) == dumps(data):
            raise ValueError(
                f"this {name} cannot be stored, because a serializer loses data: {misfit};"
                " round the value before you append, or remove the serializer"
            )
    return unserialized


def encode_value(value: object) -> Any:
    """Takes an event's instance, or any part of one."""
    return encode_instance(value) if is_declared(type(value)) else _plain(value, "", _Way())


def _root_of(value: object) -> Any:
    """Returns the field that is the whole data, or MISSING."""
    cls: type = type(value)
    name = None if _pydantic.is_pydantic(cls) else marks_of(cls).root
    return MISSING if name is None else getattr(value, name)


def _flat(instance: object) -> Any:
    """Returns the data if it needs no reading back, and otherwise None."""
    cls: type = type(instance)
    if (types := _exact_field_types(cls)) is None:
        return None
    data = {}
    for name, exact in types.items():
        value = data[name] = getattr(instance, name)
        if type(value) not in exact or (type(value) is not str and not _is_simple(value)):
            return None
    return data


@lru_cache(maxsize=1024)
def _exact_field_types(cls: type) -> dict[str, set[type]] | None:
    if not is_plain(cls) or not marks_of(cls).are_plain:
        return None
    return {name: exact_types(hint) for name, hint in annotations_of(cls).items()}


def _checked(instance: object, dump: _Dump) -> Any:
    data = _plain(instance, "", _Way(dump))
    _compare(instance, _read_back(instance, data), "")
    return data


def _read_back(instance: object, data: Any) -> Any:
    cls: type = type(instance)
    return decoder_of_class(cls, declaration_of(cls).ignores_extra)(loads(dumps(data)))


def encode_input(value: object) -> Any:
    """Returns a command's input as data."""
    try:
        data = _plain(value, "", _Way(keeps_spelling=False))
        for item, shown, path in _pydantic.sources(value, data, "", written=True):
            if getattr(item, "__pydantic_private__", None):
                raise Misfit(path, "the model has private attributes; pass a dict of what is to be compared")
            if hasattr(item, "get_secret_value") and shown == "*" * 10:
                raise Misfit(path, "a secret is masked in JSON; pass its value, or leave it out")
            if shown is MISSING and item is not None:
                raise Misfit(path, "the model's JSON lacks this field; pass a dict of what is to be compared")
    except Misfit as misfit:
        raise ValueError(f"the command's input cannot be compared: {misfit}") from None
    return data


def _plain(value: Any, path: str, way: _Way) -> Any:
    if _is_simple(value):
        return value
    if isinstance(value, Enum):
        return _plain(value.value, path, way)
    if _pydantic.is_pydantic(type(value)):
        return _plain(way.dump(value, path), path, way._replace(in_model=True))
    if is_record(type(value)):
        marks = marks_of(value.__class__)
        if marks.root:
            return _plain(getattr(value, marks.root), path, way)
        stored = {name: getattr(value, name) for name in marks.stored}
        if not marks.are_plain:
            kept = (name for name, item in stored.items() if item is not marks.left_out.get(name, MISSING))
            stored = {marks.stored[name]: stored[name] for name in kept}
            stored.update(getattr(value, marks.others) if marks.others else ())
        for name, item in stored.items():
            if not _is_simple(item):
                stored[name] = _plain(item, child(path, name), way)
        return stored
    if isinstance(value, Mapping):
        return {_key(k, path, way): _plain(item, child(path, k), way) for k, item in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(item, child(path, i), way) for i, item in enumerate(value)]
    if isinstance(value, set | frozenset):  # sorted, so that another process sends the same bytes
        return sorted(_plain(list(value), path, way), key=dumps)
    if way.keeps_spelling and (text := spelling_of(value)):
        return text
    try:
        if way.in_model and not isinstance(value, _Scalar):
            return _pydantic.dump_scalar(value)
        dumps(value)
    except (TypeError, ValueError) as error:
        raise Misfit(path, str(error)) from None
    return value


def _is_simple(value: Any) -> bool:
    """Reports whether JSON is sure to hold the value as it is. Python refuses to print a huge integer."""
    kind = type(value)
    return kind is str or kind is bool or value is None or (kind in (int, float) and -1e300 < value < 1e300)


@lru_cache(maxsize=1024)
def _compared_names(cls: Any) -> list[str]:
    if is_generated_model(cls):
        return [*cls.model_fields, "model_extra"]
    return [f.name for f in fields(cls) if f.init or f.compare]


def _key(key: object, path: str, way: _Way) -> str:
    if type(key) is str:
        return key
    name = loads(dumps(_plain(key, path, way)))
    return name if isinstance(name, str) else dumps(name)


def _compare(given: Any, read: Any, path: str) -> None:
    if is_record(type(given)) and type(read) is type(given):
        given, read = _field_values(given), _field_values(read)
    if isinstance(given, Mapping) and isinstance(read, Mapping) and given.keys() == read.keys():
        for key, item in given.items():
            other = read[key]
            if not (type(item) is type(other) and type(item) in (str, int, float, bool) and item == other):
                _compare(item, other, child(path, key))
    elif isinstance(given, list | tuple) and isinstance(read, list | tuple) and len(given) == len(read):
        for i, item in enumerate(given):
            _compare(item, read[i], child(path, i))
    elif not _same(given, read):
        result = "another value" if type(read) is type(given) else f"a {type(read).__name__}"
        raise Misfit(path, f"the {type(given).__name__} would be read back as {result}")


def _field_values(instance: Any) -> dict[str, Any]:
    if _pydantic.is_pydantic(type(instance)):
        return _pydantic.field_values(instance)
    return {name: getattr(instance, name) for name in _compared_names(instance.__class__)}


def _same(given: object, read: object) -> bool:
    if isinstance(given, float):  # also 0.5, which happens to equal its Decimal
        return isinstance(read, float) and given == read
    if isinstance(given, datetime):  # in the hour that clocks repeat, it equals no time of another zone
        return given == read or given.astimezone(UTC) == read
    return given == read

"""Turns the instance of an event into data, as an untyped append would have it."""

from collections.abc import Mapping
from dataclasses import MISSING, fields
from datetime import date, datetime, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from . import _pydantic
from ._classes import declaration_of, is_record
from ._decode import decode
from ._json import dumps, loads
from ._misfit import Misfit, child

_Scalar = str | int | float | Decimal | date | UUID | None


def encode_instance(instance: object) -> Any:
    """Reads the data back, so that nothing is stored which its own class would refuse or misread."""
    cls = type(instance)
    try:
        data = _plain(instance, "", in_model=False)
        _compare(instance, decode(cls, loads(dumps(data)), declaration_of(cls).ignores_extra), "")
    except Misfit as misfit:
        raise ValueError(f"this {cls.__name__} cannot be stored: {misfit}") from None
    return data


def encode_input(value: object) -> Any:
    """Returns a command's input as data."""
    try:
        data = _plain(value, "", in_model=False)
        for item, shown, path in _pydantic.sources(value, data, ""):
            if hasattr(item, "get_secret_value") and shown == "*" * 10:
                raise Misfit(path, "every secret looks the same; give its value, or leave it out")
            if shown is MISSING and item is not None:
                raise Misfit(path, "the model's JSON lacks this field; give a dict of what is to be compared")
    except Misfit as misfit:
        raise ValueError(f"the command's input cannot be compared: {misfit}") from None
    return data


def _plain(value: Any, path: str, in_model: bool) -> Any:
    if isinstance(value, Enum):
        return _plain(value.value, path, in_model)
    if _pydantic.is_pydantic(type(value)):
        return _plain(_pydantic.dump(value, path), path, in_model=True)
    if is_record(type(value)):
        return _plain({f.name: getattr(value, f.name) for f in fields(value) if f.init}, path, in_model)
    if isinstance(value, Mapping):
        return {_key(k, path): _plain(item, child(path, k), in_model) for k, item in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(item, child(path, i), in_model) for i, item in enumerate(value)]
    if isinstance(value, set | frozenset):  # sorted, so that another process sends the same bytes
        return sorted(_plain(list(value), path, in_model), key=dumps)
    try:
        if in_model and not isinstance(value, _Scalar):
            return _pydantic.dump_scalar(value)
        dumps(value)
    except (TypeError, ValueError) as error:
        raise Misfit(path, str(error)) from None
    return value


def _key(key: object, path: str) -> str:
    name = loads(dumps(_plain(key, path, in_model=False)))
    return name if isinstance(name, str) else dumps(name)


def _compare(given: Any, read: Any, path: str) -> None:
    if is_record(type(given)) and type(read) is type(given):
        given, read = _field_values(given), _field_values(read)
    if isinstance(given, Mapping) and isinstance(read, Mapping) and given.keys() == read.keys():
        for key in given:
            _compare(given[key], read[key], child(path, key))
    elif isinstance(given, list | tuple) and isinstance(read, list | tuple) and len(given) == len(read):
        for i, item in enumerate(given):
            _compare(item, read[i], child(path, i))
    elif not _same(given, read):
        other = "another value" if type(read) is type(given) else f"a {type(read).__name__}"
        raise Misfit(path, f"the {type(given).__name__} would be read back as {other}")


def _field_values(instance: Any) -> dict[str, Any]:
    if _pydantic.is_pydantic(type(instance)):
        return _pydantic.field_values(instance)
    return {f.name: getattr(instance, f.name) for f in fields(instance) if f.init or f.compare}


def _same(given: object, read: object) -> bool:
    if isinstance(given, float):  # also 0.5, which happens to equal its Decimal
        return isinstance(read, float) and given == read
    if isinstance(given, datetime):  # in the hour that clocks repeat, it equals no time of another zone
        return given.astimezone(timezone.utc) == read
    return given == read

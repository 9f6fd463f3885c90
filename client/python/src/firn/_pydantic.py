"""All that touches pydantic, which is imported only once the program has given one of its classes."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import MISSING, fields, is_dataclass
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import lru_cache, partial, reduce
from math import isfinite
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from ._json import dumps
from ._misfit import Misfit, child
from ._pydantic_schema import extra_settings, for_reading, for_writing
from ._stored import is_generated_model

if TYPE_CHECKING:
    from pydantic import TypeAdapter


def is_pydantic(cls: object) -> bool:
    """Reports whether it is a model or a dataclass that pydantic 2 reads and writes."""
    return hasattr(cls, "__pydantic_validator__") and not is_generated_model(cls)


def is_root(cls: type) -> bool:
    return getattr(cls, "__pydantic_root_model__", False)


def dump(instance: object, path: str) -> Any:
    """Returns the model's JSON, with Decimal and datetime stored as in an untyped event."""
    cls: type = type(instance)
    options: dict[str, Any] = {"by_alias": True, "round_trip": True, "warnings": False}
    try:
        as_json = _adapter(cls).dump_python(instance, mode="json", **options)
        return _with_own_forms(as_json, _serializer(cls).to_python(instance, **options))
    except ValueError as error:  # of a serializer, or a value that JSON cannot hold
        raise Misfit(path, str(error)) from None


def dump_without_serializers(instance: object, path: str) -> Any:
    """Leaves out the serializers and settings that are only for JSON."""
    cls: type = type(instance)
    try:
        return _adapter(cls).dump_python(instance, by_alias=True, round_trip=True, warnings=False)
    except ValueError as error:
        raise Misfit(path, str(error)) from None


def _with_own_forms(as_json: Any, as_python: Any) -> Any:
    """Takes each value from Python mode, unless a serializer or a setting has changed its JSON."""
    if isinstance(as_python, Enum):
        return _with_own_forms(as_json, as_python.value)
    if isinstance(as_json, dict) and isinstance(as_python, dict):
        keys = {_default_key(key): key for key in as_python}
        return {
            keys.get(name, name): _with_own_forms(item, as_python[keys[name]]) if name in keys else item
            for name, item in as_json.items()
        }
    if isinstance(as_json, list) and isinstance(as_python, set | frozenset):
        items = {dumps(_default_json(item)): item for item in as_python}
        return sorted((items.get(dumps(item), item) for item in as_json), key=_sort_key)
    if isinstance(as_json, list) and isinstance(as_python, list | tuple) and len(as_json) == len(as_python):
        return list(map(_with_own_forms, as_json, as_python, strict=True))
    is_lost = as_json is None and isinstance(as_python, float) and not isfinite(as_python)
    has_own_form = isinstance(as_python, Decimal | date) and _default_json(as_python) == as_json
    return as_python if is_lost or has_own_form else as_json


def _default_json(value: object) -> Any:
    try:
        return dump_scalar(value)
    except ValueError:
        return None


def _default_key(key: object) -> object:
    return key if isinstance(key, str) else next(iter(_default_json({key: 0}) or [None]))


def _sort_key(item: object) -> str:
    """Another process must send the same bytes for a set."""
    try:
        return dumps(item)
    except TypeError, ValueError:
        return dumps(_default_json(item))


def dump_scalar(value: object) -> Any:
    """For the types that only pydantic knows, such as URLs."""
    from pydantic_core import to_jsonable_python

    return to_jsonable_python(value)


def field_values(instance: Any) -> dict[str, Any]:
    values = {name: getattr(instance, name) for name in type(instance).__pydantic_fields__}
    return values | (getattr(instance, "__pydantic_extra__", None) or {})


def annotations(cls: Any, data: dict[str, Any]) -> dict[str, Any]:
    """Returns the type of each field, by its key in the data."""
    known = cls.__pydantic_fields__.items()
    return {key_of(cls, name, data): field.annotation for name, field in known if field.init is not False}


def key_of(cls: type, name: str, data: dict[str, Any], written: bool = False) -> str:
    field = getattr(cls, "__pydantic_fields__", {}).get(name)
    alias = field and (field.serialization_alias if written else field.validation_alias)
    keys = [key for key in (*getattr(alias, "choices", [alias]), name) if isinstance(key, str)]
    return next((key for key in keys if key in data), keys[0])


def sources(value: Any, data: Any, path: str, written: bool = False) -> Iterator[tuple[Any, Any, str]]:
    """Yields each value in an instance with the data that it was read from, or MISSING, and its path.

    With `written`, the data was made from the instance.
    """
    cls = type(value)
    if is_root(cls):
        yield from sources(value.root, data, path, written)
    elif (is_pydantic(cls) or is_dataclass(cls)) and isinstance(data, dict):
        yield value, data, path
        names = [f.name for f in fields(value) if f.init] if is_dataclass(cls) else cls.model_fields
        for name in names:
            key = key_of(cls, name, data, written)
            yield from sources(getattr(value, name), data.get(key, MISSING), child(path, key), written)
    elif isinstance(value, dict) and isinstance(data, dict):
        by_name = value.keys() == data.keys()  # else the keys were converted, in their order
        for key, item in value.items() if by_name else zip(data, value.values(), strict=False):
            yield from sources(item, data[key], child(path, key), written)
    elif isinstance(value, list | tuple) and isinstance(data, list):
        for i, (item, source) in enumerate(zip(value, data, strict=False)):
            yield from sources(item, source, child(path, i), written)
    else:
        yield value, data, path


def validate(cls: type, data: object, path: str, ignores_extra: bool) -> Any:
    """Takes parsed data, because pydantic's own JSON parser would pass a Decimal through float."""
    from pydantic import ValidationError

    config = getattr(cls, "model_config", None) or getattr(cls, "__pydantic_config__", {})
    if isinstance(data, bytes):
        raise Misfit(path, "expected JSON, found bytes")
    validator, extra = _validator(cls, "ignore" if ignores_extra else "forbid")
    if not config.get("strict"):
        with suppress(ValidationError):
            return validator.validate_python(data, extra=extra)
    try:  # a strict model or field takes a time as a string only from JSON
        validator.validate_json(dumps(data), extra=extra)
        return validator.validate_python(data, extra=extra, strict=False)
    except ValidationError as error:
        first = error.errors()[0]
        raise Misfit(reduce(child, first["loc"], path), first["msg"]) from None


def refuse_dropped_fields(value: Any, data: dict[str, Any], path: str) -> None:
    """A model's own __init__ validates with the settings of its class, which drop unknown fields.

    It may also rename fields. So it is called again, for an instance whose validator refuses them.
    """
    from pydantic import ValidationError

    cls: Any = type(value)
    if not getattr(cls, "__pydantic_custom_init__", False):
        return
    validator, extra = _validator(cls, "forbid")
    strict = partial(getattr(validator, "validator", validator).validate_python, extra=extra)
    probe = object.__new__(cls)
    vars(probe)["__pydantic_validator__"] = SimpleNamespace(validate_python=strict)
    try:
        cls.__init__(probe, **data)
    except ValidationError as error:
        for each in error.errors():
            if each["type"] in ("extra_forbidden", "unexpected_keyword_argument"):
                raise Misfit(reduce(child, each["loc"], path), each["msg"]) from None
    except Exception:  # a validator around the model has given it other data
        return


@lru_cache(maxsize=1024)
def _validator(cls: type, extra: str) -> tuple[Any, str | None]:
    """Returns a validator, and its argument `extra`, which overrides the setting of every class."""
    from pydantic_core import SchemaValidator

    schema = _core_schema(cls)
    with suppress(TypeError):  # before 2.13, nested classes always keep their own validators
        return SchemaValidator(for_reading(schema, extra), _use_prebuilt=False), None
    allows = extra_settings(schema)
    if len(allows) > 1:
        raise ImportError(f'only some classes in {cls.__name__} have extra="allow"; install pydantic 2.13')
    return _adapter(cls), None if True in allows else extra


@lru_cache(maxsize=1024)
def _serializer(cls: type) -> Any:
    from pydantic_core import SchemaSerializer

    with suppress(TypeError):  # as for validators
        return SchemaSerializer(for_writing(_core_schema(cls)), _use_prebuilt=False)
    return _adapter(cls).serializer


def _core_schema(cls: type) -> Any:
    return dict(_adapter(cls).core_schema)  # this also completes a class with forward references


@lru_cache(maxsize=1024)
def _adapter(cls: type) -> TypeAdapter[Any]:
    import pydantic

    if tuple(map(int, pydantic.VERSION.split(".")[:2])) < (2, 12):
        raise ImportError(f"pydantic {pydantic.VERSION} cannot refuse unknown fields; install 2.12 or later")
    return pydantic.TypeAdapter(cls)

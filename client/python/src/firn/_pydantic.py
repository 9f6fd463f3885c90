"""All that touches pydantic, which is imported only once the program has given one of its classes."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import MISSING, fields, is_dataclass
from functools import lru_cache, reduce
from typing import TYPE_CHECKING, Any

from ._json import dumps
from ._misfit import Misfit, child

if TYPE_CHECKING:
    from pydantic import TypeAdapter


def is_pydantic(cls: object) -> bool:
    """Reports whether it is a model or a dataclass of pydantic 2."""
    return hasattr(cls, "__pydantic_validator__")


def is_root(cls: type) -> bool:
    return getattr(cls, "__pydantic_root_model__", False)


def dump(instance: object) -> Any:
    """Keeps Decimal and datetime as they are, so that they are stored as in an untyped event."""
    cls: type = type(instance)
    return _adapter(cls).dump_python(instance, by_alias=True, round_trip=True, warnings=False)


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
    return {_key(cls, name, data): field.annotation for name, field in known if field.init is not False}


def _key(cls: type, name: str, data: dict[str, Any]) -> str:
    field = getattr(cls, "__pydantic_fields__", {}).get(name)
    alias = field and field.validation_alias
    keys = [key for key in (*getattr(alias, "choices", [alias]), name) if isinstance(key, str)]
    return next((key for key in keys if key in data), keys[0])


def sources(value: Any, data: Any, path: str) -> Iterator[tuple[Any, Any, str]]:
    """Yields each value in an instance with the data that it was read from, or MISSING, and its path."""
    cls = type(value)
    if is_root(cls):
        yield from sources(value.root, data, path)
    elif (is_pydantic(cls) or is_dataclass(cls)) and isinstance(data, dict):
        names = [f.name for f in fields(value) if f.init] if is_dataclass(cls) else cls.model_fields
        for name in names:
            key = _key(cls, name, data)
            yield from sources(getattr(value, name), data.get(key, MISSING), child(path, key))
    elif isinstance(value, dict) and isinstance(data, dict):
        by_name = value.keys() == data.keys()  # else the keys were converted, in their order
        for key, item in value.items() if by_name else zip(data, value.values(), strict=False):
            yield from sources(item, data[key], child(path, key))
    elif isinstance(value, list | tuple) and isinstance(data, list):
        for i, (item, source) in enumerate(zip(value, data, strict=False)):
            yield from sources(item, source, child(path, i))
    else:
        yield value, data, path


def validate(cls: type, data: object, path: str, ignores_extra: bool) -> Any:
    """Takes parsed data, because pydantic's own JSON parser would pass a Decimal through float."""
    from pydantic import ValidationError

    config = getattr(cls, "model_config", None) or getattr(cls, "__pydantic_config__", {})
    extra: Any = None if config.get("extra") == "allow" else "ignore" if ignores_extra else "forbid"
    if isinstance(data, bytes):
        raise Misfit(path, "expected JSON, found bytes")
    if not config.get("strict"):
        with suppress(ValidationError):
            return _adapter(cls).validate_python(data, extra=extra)
    try:  # a strict model or field takes a time as a string only from JSON
        _adapter(cls).validate_json(dumps(data), extra=extra)
        return _adapter(cls).validate_python(data, extra=extra, strict=False)
    except ValidationError as error:
        first = error.errors()[0]
        raise Misfit(reduce(child, first["loc"], path), first["msg"]) from None


@lru_cache(maxsize=1024)
def _adapter(cls: type) -> "TypeAdapter[Any]":
    import pydantic

    if tuple(map(int, pydantic.VERSION.split(".")[:2])) < (2, 12):
        raise ImportError(f"pydantic {pydantic.VERSION} cannot refuse unknown fields; install 2.12 or later")
    return pydantic.TypeAdapter(cls)

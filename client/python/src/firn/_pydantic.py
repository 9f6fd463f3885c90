"""All that touches pydantic, which is imported only once the program has given one of its classes."""

from functools import lru_cache, reduce
from typing import TYPE_CHECKING, Any

from ._json import dumps
from ._misfit import Misfit, child

if TYPE_CHECKING:
    from pydantic import TypeAdapter


def is_pydantic(cls: object) -> bool:
    """Reports whether it is a model or a dataclass of pydantic 2."""
    return hasattr(cls, "__pydantic_validator__")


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


def validate(cls: type, data: object, path: str, ignores_extra: bool) -> Any:
    """Takes parsed data, because pydantic's own JSON parser would pass a Decimal through float."""
    from pydantic import ValidationError

    config = getattr(cls, "model_config", None) or getattr(cls, "__pydantic_config__", {})
    extra: Any = None if config.get("extra") == "allow" else "ignore" if ignores_extra else "forbid"
    try:
        if config.get("strict"):  # it takes a time as a string only from JSON
            _adapter(cls).validate_json(dumps(data), extra=extra)
            return _adapter(cls).validate_python(data, extra=extra, strict=False)
        return _adapter(cls).validate_python(data, extra=extra)
    except ValidationError as error:
        first = error.errors()[0]
        raise Misfit(reduce(child, first["loc"], path), first["msg"]) from None


@lru_cache(maxsize=1024)
def _adapter(cls: type) -> "TypeAdapter[Any]":
    import pydantic

    if tuple(map(int, pydantic.VERSION.split(".")[:2])) < (2, 12):
        raise ImportError(f"pydantic {pydantic.VERSION} cannot refuse unknown fields; install 2.12 or later")
    return pydantic.TypeAdapter(cls)

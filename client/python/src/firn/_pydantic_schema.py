"""Variants of a pydantic class's core schema, for what pydantic's own calls cannot say."""

from collections.abc import Callable
from decimal import Decimal
from typing import Any

Schema = dict[str, Any]

_NOT_SCHEMAS = {"config", "custom_error_context", "default", "expected", "members", "metadata"}
_WITH_CLASS = ("model", "dataclass", "typed-dict")
_WITH_FIELDS = ("model-fields", "dataclass-args", "typed-dict")
_GET_RAW_INPUT = ("function-before", "function-wrap", "function-plain")
_ALSO_IN_PYTHON = {"json": "always", "json-unless-none": "unless-none"}


def _mapped(part: Any, change: Callable[[Schema, Any], None], cls: Any = None) -> Any:
    """Returns a copy in which `change` has seen each schema, with the class that it is a part of."""
    if isinstance(part, list | tuple):
        return type(part)(_mapped(item, change, cls) for item in part)
    if not isinstance(part, dict):
        return part
    if not isinstance(part.get("type"), str):  # fields or choices, by name
        return {name: _mapped(item, change, cls) for name, item in part.items()}
    cls = part.get("cls") if part["type"] in _WITH_CLASS else cls
    copy = {key: item if key in _NOT_SCHEMAS else _mapped(item, change, cls) for key, item in part.items()}
    change(copy, cls)
    return copy


def _allows_extra(fields: Schema, cls: Any) -> bool:
    """Only its own setting counts. A plain dataclass would inherit that of the model around it."""
    config = getattr(cls, "model_config", None) or getattr(cls, "__pydantic_config__", {})
    return config.get("extra") == "allow" or "extras_schema" in fields


def extra_settings(schema: Any) -> set[bool]:
    """Returns, for the classes in a schema, whether they allow unknown fields."""
    found = set()

    def note(part: Schema, cls: Any) -> None:
        if part["type"] in _WITH_FIELDS:
            found.add(_allows_extra(part, cls))

    _mapped(schema, note)
    return found


def for_reading(schema: Any, extra: str) -> Any:
    """Gives `extra` to each class that does not allow unknown fields, and floats to validators."""
    definitions = {part["ref"]: part for part in schema.get("definitions", ())}

    def change(part: Schema, cls: Any) -> None:
        if part["type"] in _WITH_FIELDS and not _allows_extra(part, cls):
            part["extra_behavior"] = extra
        if part["type"] in _GET_RAW_INPUT and isinstance(part["function"], dict):  # else it serializes
            validator = part["function"]
            validator["function"] = _given_floats(validator["function"], part.get("schema"), definitions)

    return _mapped(schema, change)


def for_writing(schema: Any) -> Any:
    """Runs serializers for JSON in Python mode too, where Decimal and datetime stay as they are."""

    def change(part: Schema, _: Any) -> None:
        if part.get("when_used") in _ALSO_IN_PYTHON:
            part["when_used"] = _ALSO_IN_PYTHON[part["when_used"]]

    return _mapped(schema, change)


def _given_floats(validator: Any, inner: Schema | None, definitions: dict[str, Schema]) -> Any:
    """Pydantic's own parser gives a validator floats, and Firn's gives Decimal."""

    def validate(value: Any, *more: Any) -> Any:
        value = _floats_by_schema(value, inner, definitions)
        try:
            return validator(value, *more)
        except TypeError:  # it may compute with a float, for a field of another type
            return validator(_exact_floats(value), *more)

    return validate


def _floats_by_schema(value: Any, schema: Schema | None, definitions: dict[str, Schema]) -> Any:
    """Converts the fractions that are to become floats."""
    if schema is None or not isinstance(value, Decimal | dict | list):
        return value
    kind = schema["type"]
    if kind == "float" and isinstance(value, Decimal):
        return float(value)
    if kind == "list" and isinstance(value, list):
        return [_floats_by_schema(item, schema.get("items_schema"), definitions) for item in value]
    if kind in (*_WITH_FIELDS, "dict") and isinstance(value, dict):
        fields, others = _fields_by_key(schema), schema.get("values_schema")
        return {k: _floats_by_schema(item, fields.get(k, others), definitions) for k, item in value.items()}
    inner = definitions.get(schema["schema_ref"]) if kind == "definition-ref" else schema.get("schema")
    return _floats_by_schema(value, inner, definitions)


def _fields_by_key(schema: Schema) -> dict[str, Schema]:
    fields = schema.get("fields", {})
    named = fields if isinstance(fields, dict) else {field["name"]: field for field in fields}
    aliases = ((field.get("validation_alias"), field) for field in named.values())
    return named | {alias: field for alias, field in aliases if isinstance(alias, str)}


def _exact_floats(value: Any) -> Any:
    """Converts the fractions that a float writes with the same value."""
    if isinstance(value, dict):
        return {key: _exact_floats(item) for key, item in value.items()}
    if isinstance(value, list):
        return list(map(_exact_floats, value))
    is_exact = isinstance(value, Decimal) and Decimal(repr(float(value))) == value
    return float(value) if is_exact else value

"""Adds the names of classes to the data of a command's input.

docs/internals/decisions/command-ids.md has the rule.
"""

from collections.abc import Mapping
from enum import Enum
from typing import Any, get_args

from . import _pydantic
from ._classes import declaration_of, is_declared, is_record
from ._decode import alternatives, annotations_of
from ._encode import encode_input
from ._json import dumps
from ._stored import marks_of


def with_names(value: Any, data: Any, declared: type | None = None) -> Any:
    """`declared` is the only class that the annotation of the enclosing field names. It needs no name."""
    cls = type(value)
    data = _name_parts(value, data, declared)
    return {_name_of(cls): data} if _has_name(cls) and cls is not declared else data


def _name_parts(value: Any, data: Any, declared: type | None) -> Any:
    cls: Any = type(value)
    if is_record(cls) and not _pydantic.is_pydantic(cls) and (root := marks_of(cls).root):
        return with_names(getattr(value, root), data, _only_class(annotations_of(cls)[root]))
    if _pydantic.is_root(cls):
        return with_names(value.root, data, _only_class(cls.model_fields["root"].annotation))
    if is_record(cls) and isinstance(data, dict):
        return data | {
            key: with_names(getattr(value, name), data[key], _only_class(annotation))
            for name, key, annotation in _fields(cls, data)
            if key in data
        }
    if isinstance(value, Mapping) and isinstance(data, dict) and len(value) == len(data):
        pairs = zip(value.values(), data.items(), strict=True)
        return {key: with_names(item, shown, declared) for item, (key, shown) in pairs}
    if isinstance(value, list | tuple) and isinstance(data, list) and len(value) == len(data):
        return [with_names(item, shown, declared) for item, shown in zip(value, data, strict=True)]
    if isinstance(value, set | frozenset) and any(
        _has_name(type(i)) and type(i) is not declared for i in value
    ):
        return sorted((with_names(item, encode_input(item), declared) for item in value), key=dumps)
    return data


def _fields(cls: Any, data: dict[str, Any]) -> list[tuple[str, str, Any]]:
    """Returns the name of each field, its key in the data, and its annotation."""
    if _pydantic.is_pydantic(cls):
        known = cls.__pydantic_fields__.items()
        return [(name, _pydantic.key_of(cls, name, data, True), field.annotation) for name, field in known]
    try:
        annotations = annotations_of(cls)
    except NameError:  # they name a local class as a string
        annotations = {}
    return [(name, key, annotations.get(key)) for name, key in marks_of(cls).stored.items()]


def _only_class(annotation: Any) -> type | None:
    found: set[type] = set()
    seen: list[Any] = []  # an alias may contain itself
    pending = [annotation]
    while pending:
        for member in alternatives(pending.pop()):
            if member not in seen:
                seen.append(member)
                pending += get_args(member)
                found |= {member} if _has_name(member) else set()
    return found.pop() if len(found) == 1 else None


def _has_name(cls: Any) -> bool:
    is_named_tuple = isinstance(cls, type) and hasattr(cls, "_fields")
    return is_record(cls) or is_named_tuple or isinstance(cls, type(Enum))


def _name_of(cls: type) -> str:
    if is_declared(cls):
        return declaration_of(cls).type
    module = "__main__" if cls.__module__ == "__mp_main__" else cls.__module__  # as in a child process
    return f"{module}.{cls.__qualname__}"

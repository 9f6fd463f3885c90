"""Makes instances from parsed JSON, by their annotations. It converts nothing that could be a mistake.

An annotation is turned into a function once, and that of a class is kept. The functions for fields and
items are made on first use, because a type may contain itself.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import MISSING, dataclass
from decimal import Decimal
from enum import Enum
from functools import cache, lru_cache, partial
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, TypeAliasType, get_args, get_origin

from . import _pydantic
from ._classes import is_record
from ._misfit import Misfit, Unsupported, child
from ._plain_classes import is_plain
from ._scalars import SCALARS, decode_double, decode_float, decode_scalar, refuse_rounding, require
from ._spelling import are_alike
from ._stored import NEAREST, Absent, Double, hints_of, is_generated_model, is_typeless, marks_of

Decoder = Callable[[Any], Any]

_INTEGER = re.compile(r"0|-?[1-9][0-9]*")
_SHAPES_MAX = 64  # for each class
_ABSENT_FROM_STATE = (
    "the field is missing; check the fold's rules and set it in its initial state, or make the field optional"
)


@dataclass(frozen=True)
class _Rules:
    ignores_extra: bool
    has_defaults: bool


@lru_cache(maxsize=1024)
def decoder_of_class(cls: type, ignores_extra: bool) -> Decoder:
    """The function raises Misfit if the data does not fit, and TypeError if no data could."""
    return _decoder(cls, _Rules(ignores_extra, has_defaults=True))


def decode_state(annotation: Any, data: Any) -> Any:
    """A default would hide that a fold has not set the field. So only an optional one may be absent.

    A fold may have added a field, which is ignored. But of a union, a member that has all fields wins.
    """
    with suppress(Misfit):
        return _decoder(annotation, _Rules(ignores_extra=False, has_defaults=False))(data)
    return _decoder(annotation, _Rules(ignores_extra=True, has_defaults=False))(data)


def alternatives(annotation: Any) -> list[Any]:
    """Returns the members of a union, or the one type, without aliases."""
    if isinstance(annotation, UnionType):
        return [one for member in get_args(annotation) for one in alternatives(member)]
    if get_origin(annotation) is Annotated:
        inner, *marks = get_args(annotation)
        return [Double] if NEAREST in marks else alternatives(inner)
    if hasattr(annotation, "__supertype__"):  # a NewType
        return alternatives(annotation.__supertype__)
    if isinstance(annotation, TypeAliasType):
        return alternatives(annotation.__value__)
    return [NoneType if annotation is None else annotation]


def _decoder(annotation: Any, rules: _Rules) -> Decoder:
    """Of a union, the first member that fits is taken."""
    members = [member for member in alternatives(annotation) if member is not Absent]
    if len(members) == 1:
        return _single(members[0], rules)
    is_optional = NoneType in members
    pairs = [(member, _single(member, rules)) for member in members if member is not NoneType]
    # 2.0 is an int only if it can be nothing else.
    for_fractions = sorted(pairs, key=lambda pair: pair[0] is int)

    def decode(data: Any) -> Any:
        if data is None and is_optional:
            return None
        misfits, candidates = [], for_fractions if isinstance(data, Decimal) else pairs
        if rules.ignores_extra and not rules.has_defaults and isinstance(data, dict):
            candidates = sorted(pairs, key=lambda pair: len(_unknown_fields(pair[0], data)))
        for _, decoder in candidates:
            try:
                return decoder(data)
            except Misfit as misfit:
                misfits.append(misfit)
        raise max(misfits, key=lambda misfit: misfit.path.count("/"))

    return decode if pairs else _single(NoneType, rules)


def fields_of(cls: Any, data: dict[str, Any]) -> dict[str, Any]:
    return _pydantic.annotations(cls, data) if _pydantic.is_pydantic(cls) else annotations_of(cls)


def _unknown_fields(cls: Any, data: dict[str, Any]) -> list[str]:
    known = fields_of(cls, data) if is_record(cls) else data
    return [name for name in data if name not in known]


def _refuse_misspelt(cls: type, data: dict[str, Any], path: str) -> None:
    """An optional field of a state would always be read as None."""
    absent = [name for name in fields_of(cls, data) if name not in data]
    for unknown in _unknown_fields(cls, data) if absent else ():
        for name in absent:
            if are_alike(name, unknown):
                reason = f"{cls.__name__} has no such field, but has {name}; give both the same name"
                raise Misfit(child(path, unknown), reason)


def _single(annotation: Any, rules: _Rules) -> Decoder:
    origin, args = get_origin(annotation) or annotation, get_args(annotation)
    if origin in (Any, object):
        return lambda data: data
    if annotation is Double:
        return decode_double
    if origin is float:
        return decode_float
    if origin in SCALARS:
        return partial(decode_scalar, origin)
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
    if is_record(origin):
        return _root(origin, rules) if marks_of(origin).root else _dataclass(origin, rules)
    return partial(_refuse, f" has the type {annotation!r}, which Firn cannot read from JSON")


def _refuse(reason: str, _data: Any) -> None:
    raise Unsupported(reason)


def _items(origin: Any, args: tuple[Any, ...], rules: _Rules) -> Decoder:
    is_fixed = origin is tuple and bool(args) and args[-1] is not ...
    decoders = cache(lambda: [_decoder(arg, rules) for arg in (args if is_fixed else args[:1] or [Any])])

    def decode(data: Any) -> Any:
        require(list, data)
        if is_fixed and len(args) != len(data):
            raise Misfit("", f"expected {len(args)} items, found {len(data)}")
        items = []
        try:
            for decoder, item in zip(decoders() if is_fixed else decoders() * len(data), data, strict=True):
                items.append(decoder(item))
        except (Misfit, Unsupported) as misfit:
            misfit.move_under(len(items))
            raise
        return items if origin in (list, Sequence) else origin(items)

    return decode


def _mapping(args: tuple[Any, ...], rules: _Rules) -> Decoder:
    decoders = cache(lambda: (_decoder(args[0], rules), _decoder(args[1], rules)))

    def decode(data: Any) -> dict[Any, Any]:
        require(dict, data)
        (key, value), mapping = decoders(), {}
        for name, item in data.items():
            try:
                mapping[_key(key, name)] = value(item)
            except (Misfit, Unsupported) as misfit:
                misfit.move_under(name)
                raise
        if len(mapping) < len(data):
            raise Misfit("", "two keys decode to the same value")
        return mapping

    return decode


def _key(decoder: Decoder, name: str) -> Any:
    try:
        return decoder(name)
    except Misfit:
        if not _INTEGER.fullmatch(name):
            raise
    return decoder(int(name))


def _model(cls: type, rules: _Rules, data: Any) -> Any:
    ignores_new_fields = rules.ignores_extra and not rules.has_defaults
    if not rules.has_defaults and isinstance(data, dict) and not _pydantic.is_root(cls):
        if ignores_new_fields:
            _refuse_misspelt(cls, data, "")
        data = _completed(data, _pydantic.annotations(cls, data))
    instance = _pydantic.validate(cls, data, "", rules.ignores_extra)
    for value, source, place in _pydantic.sources(instance, data, ""):
        if source is MISSING and value is not None and not rules.has_defaults:
            raise Misfit(place, _ABSENT_FROM_STATE)
        refuse_rounding(value, source, place)
        if ignores_new_fields and isinstance(source, dict) and is_record(type(value)):
            _refuse_misspelt(type(value), source, place)
        if isinstance(source, dict) and not rules.ignores_extra:
            _pydantic.refuse_dropped_fields(value, source, place)
    return instance


def _root(cls: Any, rules: _Rules) -> Decoder:
    [(name, annotation)] = annotations_of(cls).items()
    decoder, make = cache(lambda: _decoder(annotation, rules)), _maker(cls)
    return lambda data: make(**{name: decoder()(data)})


def _maker(cls: Any) -> Any:
    return cls.model_construct if is_generated_model(cls) else cls


@lru_cache(maxsize=1024)
def _dataclass(cls: type, rules: _Rules) -> Decoder:
    """Objects with the same names and JSON types need the same steps, so these are worked out once."""
    plans: dict[tuple[object, ...], _Plan] = {}
    new, set_attribute = object.__new__, object.__setattr__
    make, keeper, is_model = _maker(cls), marks_of(cls).others, is_generated_model(cls)

    def decode(data: Any) -> Any:
        if type(data) is not dict:
            if rules.has_defaults and is_typeless(cls):
                return data
            require(dict, data)
        if not rules.has_defaults:
            if rules.ignores_extra:
                _refuse_misspelt(cls, data, "")
            data = _completed(data, annotations_of(cls))
        shape = (*data, *map(type, data.values()))
        if (plan := plans.get(shape)) is None:
            plan = _plan(cls, rules, data)
            if len(plans) < _SHAPES_MAX:
                plans[shape] = plan
        values = data.copy()
        for name, decoder in plan.steps:
            try:
                values[name] = decoder(values[name])
            except (Misfit, Unsupported) as misfit:
                misfit.move_under(name)
                raise
        if plan.is_whole_instance:  # the constructor of a frozen class takes longer than all of the above
            instance: object = new(cls)
            set_attribute(instance, "__dict__", values)
            return instance
        others = {name: values.pop(name) for name in plan.others}
        if plan.attributes:
            values = {plan.attributes[name]: value for name, value in values.items()}
        if keeper and not is_model:
            values[keeper] = others
        try:
            instance = make(**values)
        except ValueError as error:  # of __post_init__
            raise Misfit("", f"{cls.__name__} rejects the value: {error}") from error
        if keeper and is_model:
            getattr(instance, keeper).update(others)
        return instance

    return decode


@dataclass(slots=True)
class _Plan:
    steps: list[tuple[str, Decoder]]  # for the fields that cannot stay as they are
    others: list[str]  # the fields that the class does not declare
    attributes: dict[str, str]  # by the names in the data; empty if none differs
    is_whole_instance: bool  # the values are exactly what the constructor would put into __dict__


def _plan(cls: type, rules: _Rules, data: dict[str, Any]) -> _Plan:
    marks, (decoders, plain) = marks_of(cls), _prepared(cls, rules)
    for name in marks.required:
        if name not in data:
            raise Misfit(child("", name), "the field is missing")
    is_renamed = any(name != stored for name, stored in marks.stored.items())
    attributes = {stored: name for name, stored in marks.stored.items()} if is_renamed else {}
    takes_values_as_they_are = plain and not is_renamed and not marks.others
    plan = _Plan([], [], attributes, takes_values_as_they_are and list(data) == list(decoders))
    for name, item in data.items():
        if name in decoders:
            unchanged, decoder = decoders[name]
            if type(item) not in unchanged:
                plan.steps.append((name, decoder))
        elif rules.ignores_extra or marks.others:
            plan.others.append(name)
        else:
            plan.steps.append((name, partial(_refuse_field, cls)))
    return plan


def _refuse_field(cls: type, _data: Any) -> None:
    raise Misfit("", f"{cls.__name__} has no such field")


@lru_cache(maxsize=1024)
def _prepared(cls: type, rules: _Rules) -> tuple[dict[str, tuple[set[type], Decoder]], bool]:
    """Returns how each field is decoded, and whether the class is plain."""
    decoders = {
        name: (exact_types(hint), _decoder(hint, rules)) for name, hint in annotations_of(cls).items()
    }
    return decoders, is_plain(cls)


@lru_cache(maxsize=1024)
def annotations_of(cls: type) -> dict[str, Any]:
    """Returns those of a dataclass's stored fields, by their names in the data."""
    hints = hints_of(cls)
    return {stored: hints[name] for name, stored in marks_of(cls).stored.items()}


def exact_types(annotation: Any) -> set[type]:
    """Returns the scalar types whose values are sure to be read back as they were written."""
    members = alternatives(annotation)
    first = [member for member in members if member is not NoneType][:1]
    first = [float] if first == [Double] else first
    return {kind for kind in (str, int, bool, float) if kind in first} | (
        {NoneType} if NoneType in members else set()
    )


def _completed(data: dict[str, Any], annotations: dict[str, Any]) -> dict[str, Any]:
    """Returns a state with null for each absent field, all of which must be optional."""
    completed = dict.fromkeys(annotations) | data
    for name in annotations if len(completed) > len(data) else ():
        if name in data:
            continue
        if Absent in (members := alternatives(annotations[name])):
            del completed[name]
        elif NoneType not in members:
            raise Misfit(child("", name), _ABSENT_FROM_STATE)
    return completed


def _choice(choices: Sequence[Any]) -> Decoder:
    values = [choice.value if isinstance(choice, Enum) else choice for choice in choices]

    def decode(data: Any) -> Any:
        for choice, value in zip(choices, values, strict=True):
            if value == data and isinstance(value, bool) == isinstance(data, bool):
                return choice
        raise Misfit("", f"expected one of {', '.join(map(repr, values))}")

    return decode

"""The parts of an atomic append: events, conditions, and changes of schedules."""

from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from datetime import datetime
from typing import Any
from uuid import UUID

from ._classes import Instance, Types, declaration_of, is_declared, is_record, type_names
from ._encode import encode_instance
from ._events import Query, names
from ._ids import derive_id, schedule_id
from ._json import Encoded, Json, dumps, present
from ._origin import NO_ORIGIN, Origin
from ._points import Expect, Position, checked_expect, position_of
from ._recurrence import Cron, Due, Every, encode_timing, format_due
from ._tracing import with_trace


@dataclass(frozen=True, init=False)
class NewEvent:
    """An event to append. `expect` and `unless_has` (types) are about its stream before the append.

    An instance of a declared class takes the place of `type`, `data` and `schema`.
    """

    stream: str
    type: str
    data: Any = None
    _: KW_ONLY
    tags: Sequence[str] = ()
    expect: Expect | None = None
    unless_has: Types = ()
    metadata: Any = None
    id: UUID | None = None
    schema: int | None = None
    content_type: str | None = None
    correlation_id: str | None = None
    causation_id: str | None = None
    occurred: datetime | None = None

    def __init__(
        self,
        stream: str,
        type: str | Instance,
        data: Any = None,
        *,
        tags: Sequence[str] = (),
        expect: Expect | None = None,
        unless_has: Types = (),
        metadata: Any = None,
        id: UUID | None = None,
        schema: int | None = None,
        content_type: str | None = None,
        correlation_id: str | None = None,
        causation_id: str | None = None,
        occurred: datetime | None = None,
    ) -> None:
        type, data, schema = _stamped(type, data, schema)
        vars(self).update(
            stream=stream,
            type=type,
            data=data,
            tags=tags,
            expect=expect,
            unless_has=unless_has,
            metadata=metadata,
            id=id,
            schema=schema,
            content_type=content_type,
            correlation_id=correlation_id,
            causation_id=causation_id,
            occurred=occurred,
        )


def _stamped(name: str | Instance, data: Any, schema: int | None) -> tuple[str, Any, int | None]:
    """Returns the type, the data and the schema version. Those of an instance come from its class."""
    if isinstance(name, type):
        raise TypeError(f"{name.__name__} is a class; pass an instance of it")
    if not isinstance(name, str):
        if data is not None:
            raise TypeError(f"the {type(name).__name__} is the event's data; omit the third argument")
        name, data = declaration_of(type(name)).type, name
    if not is_record(type(data)):
        return name, data, schema
    declared = declaration_of(type(data))
    if name != declared.type or (schema is not None and max(schema, 1) != declared.schema):
        raise ValueError(
            f"{type(data).__name__} is declared as {declared.type} in version {declared.schema};"
            " pass only the instance"
        )
    if schema is None and declared.schema > 1:  # version 1 goes without, as in an untyped append
        schema = declared.schema
    return name, data, schema


@dataclass(frozen=True)
class Check:
    """An expectation of a stream that is not written."""

    stream: str
    expect: Expect


@dataclass(frozen=True)
class Unless:
    """Fails the append if an event after `after` matches, in any stream or in those named."""

    query: Query
    _: KW_ONLY
    after: Position | None = None
    history: str | None = None
    stream: str | None = None
    category: str | None = None
    prefix: str | None = None


@dataclass(frozen=True)
class SetSchedule:
    """Appends `parts` when they are due, once or repeatedly. It replaces a pending schedule with the key."""

    key: str
    due: Due | Every | Cron
    parts: Sequence[NewEvent | Check | Unless]
    require_pending: bool = False


@dataclass(frozen=True)
class MoveSchedule:
    key: str
    due: Due
    require_pending: bool = False


@dataclass(frozen=True)
class CancelSchedule:
    """With `require_pending`, the append is a conflict if the schedule has fired."""

    key: str
    require_pending: bool = False


Part = NewEvent | Check | Unless | SetSchedule | MoveSchedule | CancelSchedule


def decided(parts: Iterable[Part]) -> list[Part]:
    """Returns what a decision returned or yielded, as a list."""
    if parts is None or isinstance(parts, Part):
        raise TypeError(f"the decision returned {parts!r}; return a list of parts, or [] to append nothing")
    return list(parts)


class EncodedInstance(Encoded):
    """The data of a typed event."""


def captured(part: Any) -> Any:
    """Returns the part with its content as JSON, which the caller cannot change during retries."""
    if isinstance(part, SetSchedule):
        return replace(part, parts=[captured(inner) for inner in part.parts])
    if not isinstance(part, NewEvent):
        return part
    event = object.__new__(NewEvent)  # `replace` would take several times as long
    fields, data, metadata = event.__dict__, part.data, part.metadata
    fields.update(part.__dict__)
    fields["data"] = _encoded(data) if is_declared(type(data)) else _fixed(data)
    if metadata is not None:  # an object stays one, so that the trace can be added
        is_object = isinstance(metadata, Mapping)
        fields["metadata"] = {k: _fixed(v) for k, v in metadata.items()} if is_object else _fixed(metadata)
    if part.tags != () or part.unless_has != ():
        fields.update(tags=names(part.tags), unless_has=type_names(part.unless_has))
    return event


def _encoded(instance: object) -> EncodedInstance | bytes:
    if isinstance(data := encode_instance(instance), bytes):
        return data
    text = dumps(data)  # a stored string may have an unpaired surrogate, which only an escape can send
    return EncodedInstance(text if text.isascii() else text.encode(errors="backslashreplace").decode())


def _fixed(value: object) -> object:
    return value if value is None or isinstance(value, (str, bytes)) else Encoded(dumps(value))


def encode(parts: Iterable[Part], command: UUID | None, origin: Origin = NO_ORIGIN) -> Json:
    """Returns the body of an append. Ids derive from the command; scheduled events have none."""
    events: list[Json] = []
    conditions: list[Json] = []
    schedules: list[Json] = []
    for part in parts:
        if isinstance(part, NewEvent):
            id = part.id or (command and derive_id(command, len(events)))
            events.append(_event(part, id, origin))
        elif isinstance(part, Check):
            conditions.append({"stream": part.stream, "expect": checked_expect(part.expect)})
        elif isinstance(part, Unless):
            scope = present(stream=part.stream, category=part.category, prefix=part.prefix)
            since = present(after=position_of(part.after), history=part.history)
            conditions.append({"failIfEventsMatch": {"items": part.query.items}} | scope | since)
        elif command and isinstance(part, SetSchedule | MoveSchedule | CancelSchedule):
            schedules.append(_schedule(part, command, origin))
        elif isinstance(part, list | tuple):
            raise TypeError("a list is not a part of an append; unpack it, as in append(*events)")
        elif is_declared(type(part)):
            raise TypeError(f"the {type(part).__name__} needs a stream; pass NewEvent(stream, instance)")
        else:
            raise TypeError(f"{part!r} cannot be appended here; pass a NewEvent, a Check or an Unless")
    return present(events=events, conditions=conditions or None, schedules=schedules or None)


def _event(event: NewEvent, id: UUID | None, origin: Origin) -> Json:
    data = _encoded(event.data) if is_declared(type(event.data)) else event.data
    encoded = present(
        stream=event.stream,
        type=event.type,
        id=id,
        tags=names(event.tags) or None,
        expect=checked_expect(event.expect),
        unless_has=None if event.unless_has == () else type_names(event.unless_has) or None,
        schema=event.schema,
        content_type=event.content_type,
        correlation_id=event.correlation_id or origin.correlation_id,
        causation_id=event.causation_id or origin.causation_id,
        occurred=event.occurred,
    )
    for name, content in (("data", data), ("metadata", with_trace(event.metadata, origin.trace))):
        if isinstance(content, bytes):
            encoded[f"{name}_base64"] = b64encode(content).decode()
        elif content is not None:
            encoded[name] = content
    if isinstance(data, bytes):
        encoded.setdefault("content_type", "application/octet-stream")
    return encoded


def _schedule(change: SetSchedule | MoveSchedule | CancelSchedule, command: UUID, origin: Origin) -> Json:
    encoded: Json
    if isinstance(change, SetSchedule):
        action, encoded = 1, {"schedule": change.key} | encode_timing(change.due)
        # The node makes the schedule the cause of its events, and passes its correlation on to them.
        encoded |= encode(change.parts, None, Origin(trace=origin.trace))
    elif isinstance(change, MoveSchedule):
        action, encoded = 2, {"reschedule": change.key, "due": format_due(change.due)}
    else:
        action, encoded = 3, {"cancel": change.key}
    id = schedule_id(command, action, change.key)
    encoded |= present(correlation_id=origin.correlation_id, causation_id=origin.causation_id)
    return encoded | present(id=id, require_pending=change.require_pending or None)


def condition_points(parts: Sequence[object]) -> Iterator[object]:
    """Yields the `after` of each condition that has no history to reveal a restore."""
    for part in parts:
        if isinstance(part, Unless) and part.history is None:
            yield part.after
        elif isinstance(part, SetSchedule):
            yield from condition_points(part.parts)

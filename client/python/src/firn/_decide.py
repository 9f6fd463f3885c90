"""Load, fold, decide and append, again after a conflict."""

import random
from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import dataclass, replace
from time import monotonic
from typing import Generic, TypeVar
from uuid import UUID

from . import errors
from ._append import Appended, Written, append
from ._effects import Operation, Sleep
from ._events import Event, Query, first_page, head, parse_event, selection
from ._ids import command_uuid, derive_id
from ._parts import Check, NewEvent, Part, Unless, decided
from ._points import Position, Revision
from ._session import Session

S = TypeVar("S")


@dataclass(frozen=True)
class Decider(Generic[S]):
    """How events make a state. Each fold starts from a copy of `initial`, so `evolve` may change it."""

    initial: S
    evolve: Callable[[S, Event], S]


@dataclass
class _Loaded(Generic[S]):
    state: S
    last: Event | None = None
    guard: Check | Unless | None = None  # holds as long as the state is current


def decide(
    session: Session,
    target: str | Query,
    decider: Decider[S],
    decision: Callable[[S], Iterable[Part]],
    *,
    command_id: str | UUID | None = None,
    category: str | None = None,
    prefix: str | None = None,
    tries: int = 20,
) -> Operation[Appended]:
    """Folds a stream or a query, and appends what `decision` returns unless the state has changed.

    After a conflict it starts again, so `decision` must have no side effects. Its exceptions pass
    through. If the command has stored events before, their result is returned without deciding.
    `category` or `prefix` narrows a query to some streams.
    """
    if isinstance(target, str) and (category or prefix):
        raise ValueError(f"category and prefix narrow a query, but {target!r} is a stream")
    command = command_uuid(command_id)
    conflict: errors.FirnError | None = None
    previous, attempt = None, 0
    while True:
        attempt, began = attempt + 1, monotonic()
        if isinstance(target, str):
            loaded = yield from _load_stream(session, target, decider)
        else:
            loaded = yield from _load_query(session, target, decider, category, prefix)
        # After the load: if the command is not found now, the state cannot contain its events.
        if command_id is not None and (first := (yield from _first_result(session, command))):
            return first
        unchanged = isinstance(conflict, errors.ConflictError) and loaded.last == previous
        if conflict and (attempt > tries or (unchanged and _is_foreign(conflict, loaded.guard))):
            raise conflict
        parts = decided(decision(loaded.state))
        if not parts:
            return Appended((yield from head(session)))
        if command_id is not None and any(isinstance(part, NewEvent) and part.id for part in parts):
            raise ValueError("ids derive from command_id; leave out the id of the decision's events")
        try:
            return (yield from append(session, *_guarded(parts, loaded.guard), command_id=command))
        except (errors.ConflictError, errors.OtherHistoryError) as error:
            conflict, previous = error, loaded.last
        except (errors.IdReusedError, errors.PartialRepeatError):
            if first := (yield from _first_result(session, command)):  # a copy was faster
                return first
            raise
        # Without a random pause, all who have lost would meet again.
        yield Sleep(random.uniform(0, min((monotonic() - began) * 2 ** min(attempt - 1, 10), 1)))


def _is_foreign(conflict: errors.FirnError, guard: Check | Unless | None) -> bool:
    """Reports whether a condition of the decision's own has failed, which no retry would cure."""
    assert isinstance(conflict, errors.ConflictError)
    if isinstance(guard, Check):
        return conflict.condition is not None or conflict.stream != guard.stream
    return conflict.condition is None or conflict.condition.index != 0


def _guarded(parts: list[Part], guard: Check | Unless | None) -> list[Part]:
    if isinstance(guard, Check):
        for i, part in enumerate(parts):
            if isinstance(part, NewEvent) and part.stream == guard.stream:
                if part.expect is not None:
                    raise ValueError(f"decide sets the expectation of {part.stream!r}; leave out expect")
                return [*parts[:i], replace(part, expect=guard.expect), *parts[i + 1 :]]
    return [guard, *parts] if guard else parts


def _fold(loaded: _Loaded[S], decider: Decider[S], events: Iterable[Event]) -> None:
    for event in events:
        if event.fault:
            raise errors.ProgramError(f"the event at position {event.position}: {event.fault}")
        loaded.state, loaded.last = decider.evolve(loaded.state, event), event


def _load_stream(session: Session, stream: str, decider: Decider[S]) -> Operation[_Loaded[S]]:
    while True:
        loaded = _Loaded(deepcopy(decider.initial))
        params = selection(stream, None, None, None)
        try:
            page = yield from first_page(session, "events", params)
        except (errors.NotFoundError, errors.DeletedError):
            return replace(loaded, guard=Check(stream, "none"))
        _fold(loaded, decider, map(parse_event, page["events"]))
        while page["more"]:
            page = yield from session.get("events", **params | {"from": page["next"]})
            _fold(loaded, decider, map(parse_event, page["events"]))
        if loaded.last:
            return replace(loaded, guard=Check(stream, loaded.last.revision))
        # All events are truncated or expired, so only the stream knows its revision.
        info = yield from session.get("stream", stream=stream)
        if info["events"] == 0:
            return replace(loaded, guard=Check(stream, Revision(info["revision"])))


def _load_query(
    session: Session, query: Query, decider: Decider[S], category: str | None, prefix: str | None
) -> Operation[_Loaded[S]]:
    loaded = _Loaded(deepcopy(decider.initial))
    params = selection(None, category, prefix, query)
    page = yield from session.get("events", **params)
    history = page["history"]
    _fold(loaded, decider, map(parse_event, page["events"]))
    while page["more"]:
        page = yield from session.get("events", **params | {"from": page["next"]})
        _fold(loaded, decider, map(parse_event, page["events"]))
    after = Position(page["after"])
    return replace(
        loaded, guard=Unless(query, after=after, history=history, category=category, prefix=prefix)
    )


def _first_result(session: Session, command: UUID) -> Operation[Appended | None]:
    """Finds a command's events by their ids, in whichever streams they are."""
    events: list[Event] = []
    while True:
        page = yield from session.get("events", id=str(derive_id(command, len(events))), limit=1)
        if not page["events"]:
            break
        events.append(parse_event(page["events"][0]))
    if not events:
        return None
    streams: dict[str, Written] = {}
    for event in events:
        earlier = streams[event.stream].ids if event.stream in streams else ()
        streams[event.stream] = Written(event.revision, (*earlier, event.id))
    return Appended(max(event.position for event in events), events[0].time, True, streams)

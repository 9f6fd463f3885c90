"""Loads the state for a decision from one state of the store, however many pages its events fill."""

from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any, TypeForm

from . import errors
from ._effects import Operation
from ._events import Event, Query, fault_of, parse_event, selection
from ._fold import Fold
from ._json import Json, present
from ._parts import Check, Unless
from ._points import Position, Revision, format_point
from ._session import Session
from ._streams import parse_state
from ._typed import UNTYPED, EventClasses, check_untyped

_ONLY_LAST = {"backwards": True, "limit": 1}


@dataclass(frozen=True)
class Decider[S, E = Any]:
    """How events make a state. Each fold starts from a copy of `initial`, so `evolve` may change it.

    If a stream lacks its beginning, `on_partial` gets the folded state before the decision does.
    It returns the state to decide on, or raises to refuse.

    With `events`, a class or a union of classes, `evolve` gets instances as each event's data.
    """

    initial: S
    evolve: Callable[[S, Event[E]], S]
    on_partial: Callable[[S], S] | None = None
    events: TypeForm[E] = field(default=UNTYPED, kw_only=True)

    def __post_init__(self) -> None:
        EventClasses(self.events)  # refuses a wrong union before any event is read
        if self.events is UNTYPED:
            check_untyped(self.evolve, Event)


@dataclass
class Loaded[S]:
    state: S
    guard: Check | Unless  # fails if events were added since
    position: Position | None = None  # of the last event
    partial: bool = False
    conditions: tuple[Check | Unless, ...] = ()  # with these, the guard lets other types of events pass


class Overtaken(Exception):
    """Events were removed or changed during a load, which has to start again."""


class _Replay[S]:
    def __init__(self, decider: Decider[S], whole_stream: bool) -> None:
        self._evolve, self._whole_stream = decider.evolve, whole_stream
        self._classes = EventClasses(decider.events)
        self.state = deepcopy(decider.initial)
        self.last: Event | None = None
        self.page: Json = {}  # the latest

    def add(self, page: Json) -> None:
        self.page = page
        for event in map(parse_event, page["events"]):
            if self._whole_stream and self.last and event.revision != self.last.revision + 1:
                raise Overtaken(f"revision {event.revision} follows {self.last.revision}")
            if event.fault is not None:
                raise fault_of(event)
            self.state, self.last = self._evolve(self.state, self._classes.decode(event)), event


def load_stream[S](
    session: Session, stream: str, decider: Decider[S], last: bool, at: str | None
) -> Operation[Loaded[S]]:
    params = selection(stream, None, None, None) | present(at=at)
    try:
        first = yield from session.get("events", **params | (_ONLY_LAST if last else {}))
    except errors.NotFoundError, errors.DeletedError:
        return Loaded(deepcopy(decider.initial), Check(stream, "none"))
    fold = _fold_page(first, decider) if last else (yield from _fold(session, params, first, decider))
    if last and fold.last:  # the state needs no earlier event, so it is not partial
        return Loaded(fold.state, Check(stream, fold.last.revision), fold.last.position)
    partial = first["partial"]
    if fold.last:
        return Loaded(fold.state, Check(stream, fold.last.revision), fold.last.position, partial)
    # All events are truncated or expired, so only the stream knows its revision.
    info = yield from session.get("stream", stream=stream, at=at)
    if info["events"] > 0:
        raise Overtaken("the stream has new events")
    return Loaded(fold.state, Check(stream, Revision(info["revision"])), None, partial)


def load_query[S](
    session: Session,
    query: Query,
    decider: Decider[S],
    category: str | None,
    prefix: str | None,
    last: bool,
    at: str | None,
) -> Operation[Loaded[S]]:
    params = selection(None, category, prefix, query) | present(at=at)
    first = yield from session.get("events", **params | (_ONLY_LAST if last else {}))
    fold = _fold_page(first, decider) if last else (yield from _fold(session, params, first, decider))
    after = Position(fold.page["after"])
    guard = Unless(query, after=after, history=first["history"], category=category, prefix=prefix)
    return Loaded(fold.state, guard, fold.last.position if fold.last else None)


def load_state[S](session: Session, stream: str, fold: Fold[S], at: str | None) -> Operation[Loaded[S]]:
    """The node computes the state, from its latest snapshot."""
    params = selection(stream, None, None, None) | {"fold": fold.name}
    try:
        answer = yield from session.get("state", **params, at=at)
    except errors.NotFoundError, errors.DeletedError:
        # If it is the fold that does not exist, this fails too.
        initial = yield from session.get("state", **params, at="start")
        return Loaded(parse_state(initial, fold.into).state, Check(stream, "none"))
    state = parse_state(answer, fold.into)
    revision = state.revision
    if revision is None or state.partial:  # hidden events may follow the last one in the state
        info = yield from session.get("stream", stream=stream, at=format_point(state.position))
        revision = Revision(info["revision"])
    last = Position(answer["position"]) if "position" in answer else None
    return Loaded(state.state, Check(stream, revision), last, state.partial)


def _fold_page[S](page: Json, decider: Decider[S]) -> _Replay[S]:
    fold = _Replay(decider, whole_stream=False)
    fold.add(page)
    return fold


def _fold[S](session: Session, params: Json, page: Json, decider: Decider[S]) -> Operation[_Replay[S]]:
    """With a pin, a node answers as of the first page, or with a conflict."""
    fold = _Replay(decider, "stream" in params)
    fold.add(page)
    while page["more"]:
        pinned = {"history": page["history"], "pin": page["pin"], "from": page["next"]}
        page = yield from _page(session, params | pinned)
        fold.add(page)
    return fold


def _page(session: Session, params: Json) -> Operation[Json]:
    try:
        page: Json = yield from session.get("events", **params)
    except (
        errors.ConflictError,
        errors.OtherHistoryError,
        errors.DeletedError,
        errors.NotFoundError,
    ) as error:
        raise Overtaken(str(error)) from error
    return page

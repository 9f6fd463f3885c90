"""Guards a decision's append against events of some types, instead of against any new event."""

from dataclasses import replace
from typing import Any

from . import errors
from ._classes import Types, type_names
from ._effects import Operation
from ._events import Query
from ._fold import Fold
from ._load import Decider, Loaded
from ._parts import Check, Unless
from ._points import Position, Revision
from ._session import Session
from ._typed import EventClasses


def conflicting_events(types: Types, target: str | Query, decider: Decider[Any] | Fold, last: bool) -> Query:
    if last or isinstance(target, Query):
        raise ValueError("conflicts_with cannot be combined with a query or last; remove one of them")
    names = type_names(types)
    if not names:
        raise ValueError("conflicts_with names no type; name at least one, or append without a decision")
    if isinstance(decider, Decider):
        classes = EventClasses(decider.events)
        for name in names:
            if not classes.accepts(name):
                raise ValueError(
                    f"conflicts_with names {name!r}, but the decider has no such type; add its class"
                )
    return Query(types=names)


def load_narrowed[S](
    session: Session, stream: str, conflicts: Query, load: Operation[Loaded[S]]
) -> Operation[Loaded[S]]:
    """Replaces the exact revision by conditions, unless the state has no event or events expire."""
    # These come before the load, so that a change during it fails the append too.
    same_life = yield from _unchanged(session, f"$${stream}")
    same_policies = yield from _unchanged(session, "$categories")
    head = yield from session.get("head")
    may_miss = yield from _may_miss_events(session, stream)
    loaded = yield from load
    if loaded.position is None or may_miss:
        return loaded
    after = Position(max(head["position"], loaded.position))
    unless = Unless(conflicts, after=after, history=head["history"], stream=stream)
    return replace(loaded, guard=Check(stream, "exists"), conditions=(unless, same_life, same_policies))


def _may_miss_events(session: Session, stream: str) -> Operation[bool]:
    """A condition would miss an event that a retention policy hides at once."""
    try:
        info = yield from session.get("stream", stream=stream)
    except errors.NotFoundError, errors.DeletedError:
        return True
    return bool(info.get("expires"))


def _unchanged(session: Session, system: str) -> Operation[Check]:
    """System streams record deletes, erasures and retention, which hide events from a condition on types."""
    try:
        info = yield from session.get("stream", stream=system)
    except errors.NotFoundError:
        return Check(system, "none")
    return Check(system, Revision(info["revision"]))

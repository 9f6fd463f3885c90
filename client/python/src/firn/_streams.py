"""Streams as a whole: their states, lists of them, deletion and limits."""

from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypeForm
from uuid import uuid4

from ._answers import readable
from ._decode import decode_state
from ._effects import Emit, Iteration, Operation
from ._events import Query, fix_position, freshness, selection
from ._fold import Fold
from ._json import Json, format_duration, present
from ._misfit import Misfit
from ._points import (
    Expect,
    HasPosition,
    Point,
    Position,
    Revision,
    checked_expect,
    format_point,
    timed_position,
)
from ._session import Call, Session
from ._typed import UNTYPED
from .errors import DecodeError, DeletedError, NotFoundError


@dataclass(frozen=True)
class State[S = Any]:
    """What a fold on the server makes of a stream. With `partial`, its first events are hidden."""

    state: S
    revision: Revision | None
    position: Position
    partial: bool


@dataclass(frozen=True)
class Stream:
    """`life` is live, deleted or tombstoned. `events` counts the visible ones."""

    name: str
    life: str
    revision: Revision
    events: int


@dataclass(frozen=True)
class Snapshot:
    """A saved state. With `needed`, it covers hidden events and cannot be recomputed.

    A `partial` one lacks events that were hidden when it was saved. A corrupt one is not `whole` either.
    """

    fold: str
    version: str
    revision: Revision
    bytes: int
    needed: bool
    partial: bool
    whole: bool


def state[S = Any](
    session: Session,
    stream: str,
    *,
    fold: str | Fold[S] | None = None,
    into: TypeForm[S] = UNTYPED,
    at: Point | Revision | None = None,
    occurred: bool = False,
    or_initial: bool = False,
    local: bool = False,
    wait_for: Position | HasPosition | None = None,
) -> Operation[State[S]]:
    """Returns the state of a stream by its declared fold, or else its merged data.

    With `into`, such as a dataclass, the state is an instance of it. Its defaults do not apply.
    A `Fold` gives both the name and `into`.
    With `occurred`, the events count that had occurred by the time `at`, whenever they were recorded.
    With `or_initial`, a stream that is new or deleted has the fold's initial state, and no revision.
    """
    if isinstance(fold, Fold):
        into = fold.into if into is UNTYPED else into
        fold = fold.name
    params = freshness(local, wait_for) | {"stream": stream, "fold": fold}
    session.rely_on(at, wait_for)
    try:
        answer = yield from session.get(
            "state", **params, at=format_point(at, stream), occurred=occurred or None
        )
    except NotFoundError, DeletedError:
        if not or_initial:
            raise
        answer = yield from session.get("state", **params, at="start")  # fails too if the fold is unknown
    return parse_state(answer, into)


def parse_state(answer: Json, into: Any) -> State:
    stream = answer["stream"]
    revision = Revision(answer["revision"]) if "revision" in answer else None
    folded = readable(answer.get("state"), f"the state of {stream!r}")
    try:
        folded = decode_state(into, folded)
    except Misfit as misfit:
        when = "before its first event" if revision is None else f"at revision {revision}"
        which = f"the state of {stream!r} {when}, by the fold {answer['fold']},"
        error = DecodeError(f"{which} does not match its class: {misfit}", {"stream": stream})
        error.revision, error.field = revision, misfit.path
        raise error from misfit.__cause__
    position = timed_position(answer["as_of"], answer.get("as_of_time"))
    return State(folded, revision, position, answer["partial"])


def streams(
    session: Session,
    *,
    category: str | None = None,
    prefix: str | None = None,
    query: Query | None = None,
    at: Point | None = None,
    page_size: int = 1000,
) -> Iteration[Stream]:
    """Iterates over streams by name, all as of one position."""
    params = selection(None, category, None, query)
    params |= present(prefix=prefix, at=format_point(at), limit=page_size)
    session.rely_on(at)
    page = yield from session.get("streams", **params)
    # The first page would lack a stream that was created before the position is known.
    if page["more"] and (yield from fix_position(session, params)) is not None:
        page = yield from session.get("streams", **params)
    while True:
        for info in page["streams"]:
            yield Emit([Stream(info["stream"], info["life"], Revision(info["revision"]), info["events"])])
        if not page["more"]:
            return
        page = yield from session.get("streams", **params, after=page["next"])


def snapshots(session: Session, stream: str) -> Operation[list[Snapshot]]:
    """Returns a stream's snapshots. Only a whole one keeps the state through a truncation."""
    answer = yield from session.get("snapshots", stream=stream)
    return [
        Snapshot(
            s["fold"],
            s["version"],
            Revision(s["revision"]),
            s["bytes"],
            s["needed"],
            s["partial"],
            s["whole"],
        )
        for s in answer["snapshots"]
    ]


def delete(session: Session, stream: str, *, expect: Expect = "any") -> Operation[Position]:
    """Deletes a stream. Its past stays readable, and it can be written again."""
    return _change(session, "POST", "stream/delete", stream=stream, expect=checked_expect(expect))


def tombstone(session: Session, stream: str, *, expect: Expect = "any") -> Operation[Position]:
    """Deletes a stream, and retires its name for good."""
    return _change(session, "POST", "stream/tombstone", stream=stream, expect=checked_expect(expect))


def truncate(
    session: Session, stream: str, *, before: Revision, expect: Expect = "any"
) -> Operation[Position]:
    """Hides the events before a revision, also from reads of the past."""
    if isinstance(before, Position):
        raise TypeError(f"before got the position {before}; it takes the first revision to keep")
    body = {"stream": stream, "before": before, "expect": checked_expect(expect)}
    return _change(session, "POST", "stream/truncate", **body)


def set_limits(
    session: Session,
    stream: str | None = None,
    *,
    category: str | None = None,
    max_age: timedelta | None = None,
    max_count: int | None = None,
) -> Operation[Position]:
    """Replaces the limits of a stream or a category. One that is left out is removed."""
    limits = present(max_age=format_duration(max_age), max_count=max_count)
    return _change(session, "PUT", "limits", stream=stream, category=category, **limits)


def _change(session: Session, method: str, path: str, **body: object) -> Operation[Position]:
    answer = yield from session.call(Call(method, path, body=present(**body), key=str(uuid4()), changes=True))
    return timed_position(answer["position"], answer.get("checkpoint_time"))

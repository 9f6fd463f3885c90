"""Reading events, page by page."""

from typing import Any, TypeForm

from ._effects import Emit, Operation
from ._events import Event, Query, after_page, fix_position, freshness, parse_event, selection
from ._json import Json, present
from ._points import HasPosition, Point, Position, Revision, format_point
from ._reading import NoPosition, ReadEnd, ReadSteps
from ._session import Session
from ._typed import UNTYPED, EventClasses
from .errors import ConflictError


def read[E = Any](
    session: Session,
    stream: str | None = None,
    *,
    events: TypeForm[E] = UNTYPED,
    category: str | None = None,
    prefix: str | None = None,
    query: Query | None = None,
    correlation_id: str | None = None,
    start: Point | Revision | None = None,
    at: Point | Revision | None = None,
    backwards: bool = False,
    limit: int | None = None,
    raw: bool = False,
    local: bool = False,
    wait_for: Position | HasPosition | None = None,
    page_size: int = 1000,
) -> ReadSteps[Event[E]]:
    """Iterates over the events of a stream, a category or the store, all as of one position.

    With `events`, a class or a union of classes, each event's data is an instance.
    If events of a whole stream are removed before it has reached them, it raises ConflictError.
    After the loop over a `query`, the result has `after()` and `history()` for `Unless`.
    """
    if limit is not None and limit < 1:
        raise ValueError(f"the limit is {limit}; pass at least 1, or None")
    classes = EventClasses(events)
    params = selection(stream, category, prefix, query) | freshness(local, wait_for)
    params |= {"from": format_point(start, stream), "at": format_point(at, stream)}
    params |= present(correlation=correlation_id, backwards=backwards or None, raw=raw or None)
    params["limit"] = min(page_size, limit or page_size)
    session.rely_on(start, at, wait_for)
    page = yield from session.get("events", **params)
    if page["more"] and len(page["events"]) != limit:
        page = yield from _continued(session, params, page)
    whole_stream = stream is not None and query is None and correlation_id is None
    count = 0
    after: int | None = None  # the position for a condition
    expected: int | None = None  # the next revision of a whole stream
    while True:
        # Backwards the lowest counts, because a page from a lagging node can lack events.
        after = min(after, page["after"]) if backwards and after is not None else page.get("after")
        if expected is not None and not page["events"]:
            raise _removed(stream, expected)
        wanted = page["events"] if limit is None else page["events"][: limit - count]
        gapless = wanted
        if whole_stream and wanted:
            first, step = wanted[0]["revision"] if expected is None else expected, -1 if backwards else 1
            gapless = _consecutive(wanted, first, step)
            expected = first + step * len(gapless)
        yield Emit(map(classes.decode, map(parse_event, gapless)))
        if len(gapless) < len(wanted):
            raise _removed(stream, expected)
        count += len(wanted)
        if len(wanted) < len(page["events"]):
            # Forwards, the page's position also covers its unread events.
            return _end(params, page, after if backwards else wanted[-1]["position"])
        if count == limit or not page["more"]:
            return _end(params, page, after)
        page = yield from session.get("events", **(params | after_page(page)))


def _continued(session: Session, params: Json, page: Json) -> Operation[Json]:
    """Fixes the position for the pages after the first, and returns the first.

    Events are only added at the end, so the first page also holds as of a later position. It is read again
    only if the position is earlier, as it can be on a node that lags.
    """
    if "head" in page and params["at"] is None:  # a page without a pin has none
        params["at"] = format_point(Position(page["head"]))
        return page
    position = yield from fix_position(session, params)
    if position is not None and any(event["position"] > position for event in page["events"]):
        page = yield from session.get("events", **params)
    return page


def _consecutive(events: list[Json], first: int, step: int) -> list[Json]:
    """Returns the events up to the first gap in their revisions."""
    for i, event in enumerate(events):
        if event["revision"] != first + i * step:
            return events[:i]
    return events


def _end(params: Json, page: Json, after: int | None) -> ReadEnd | NoPosition:
    if "query" not in params:
        return NoPosition("it has no query; pass the condition's query, such as Query.all()")
    if "correlation" in params or "after" not in page or after is None:
        return NoPosition("raw and correlation_id can hide matching events; read without them")
    if params.get("backwards") and params["from"] not in (None, "end"):
        return NoPosition(f"it skips the events after start={params['from']}; pass at instead of start")
    return ReadEnd(Position(after), page["history"])


def _removed(stream: str | None, revision: int | None) -> ConflictError:
    message = f"revision {revision} of {stream!r} was removed during the read; read the stream again"
    return ConflictError(message, {"stream": stream})

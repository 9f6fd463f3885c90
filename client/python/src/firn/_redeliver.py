"""Makes a consumer group deliver chosen events again."""

from collections.abc import Sequence
from dataclasses import dataclass
from uuid import UUID

from ._classes import Types, type_names
from ._effects import Operation
from ._events import names
from ._json import present
from ._points import Point, Position, format_point, position_of
from ._session import Call, Session, segment


@dataclass(frozen=True)
class Redelivered:
    """Counts the selected events, in total and by the state that they had."""

    count: int
    handled: int  # or dropped, or passed: they are delivered again
    parked: int  # they are replayed, and the events that wait for them follow
    retrying: int  # they are delivered at once, from attempt 1
    waiting: int  # they are delivered ahead of the parked event that they wait for
    pending: int  # they are on their way already, and are not delivered twice
    through: Position  # up to which events were selected
    estimated: bool = False  # fewer may arrive: a KurrentDB subscription has a filter of its own


def redeliver(
    session: Session,
    group: str,
    *,
    ids: UUID | str | Sequence[UUID | str] | None = None,
    streams: str | Sequence[str] | None = None,
    types: Types | None = None,
    start: Point | None = None,
    to: Point | None = None,
    where: str | None = None,
    through: Position | None = None,
    dry_run: bool = False,
) -> Operation[Redelivered]:
    """Delivers the group's events that match all given arguments again, as replays.

    `start` and `to` are inclusive, and `where` is a jq condition on the data. A dry run only counts;
    its `through` leaves out what was appended since. An UnknownError is raised without a retry,
    which could deliver the events twice.
    """
    if "" in (start, to, where):  # it must not select everything
        raise ValueError("start, to or where is empty; pass a value, or omit it")
    if isinstance(ids, UUID | str):
        ids = [ids]
    body = present(
        ids=None if ids is None else list(ids),
        streams=None if streams is None else names(streams),
        types=None if types is None else type_names(types),
        **{"from": format_point(start)},
        to=format_point(to),
        where=where,
        through=position_of(through),
        dry_run=dry_run or None,
    )
    session.rely_on(start, to, through)
    path = f"groups/{segment(group)}/redeliver"
    call = Call("POST", path, body=body, changes=not dry_run, idempotent=dry_run, patience=session.timeout)
    answer = yield from session.call(call)
    counts = ("count", "handled", "parked", "retrying", "waiting", "pending")
    return Redelivered(
        **{name: answer[name] for name in counts},
        through=Position(answer["through"]),
        estimated=answer.get("estimated", False),
    )

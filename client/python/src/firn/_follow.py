"""Following the store as it grows."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, TypeForm
from uuid import UUID

from ._effects import Emit, Iteration, StopOn
from ._events import Event, Query, after_page, fault_of, parse_event, selection
from ._json import Json, format_time
from ._points import Point, Position, Recorded, Revision, format_point
from ._session import Call, Session, log
from ._stop import Stop
from ._typed import UNTYPED, EventClasses

_WAIT_SECONDS = 5  # also bounds how long a hanging node goes unnoticed


@dataclass(frozen=True)
class StreamChange(Recorded):
    """`change` is delete, tombstone, truncate, limits or metadata."""

    stream: str
    change: str
    position: Position
    time: datetime


@dataclass(frozen=True)
class Erased(Recorded):
    """Events of a stream were erased, so copies of them must go. Without a subject, all were."""

    stream: str
    erasure: UUID
    subject: str | None
    first_revision: Revision  # with a subject, the changed events are among these
    last_revision: Revision
    position: Position
    time: datetime


@dataclass(frozen=True)
class Checkpoint:
    """Everything up to here was yielded. Store `token` and `time`, and give them to `follow` to continue.

    `time` is that of the store's event at the checkpoint. It is None if there is no event yet.
    """

    token: str
    time: datetime | None = field(default=None, compare=False)


class CaughtUp(Checkpoint):
    """A checkpoint after which there is nothing yet."""


def follow[E = Any](
    session: Session,
    stream: str | None = None,
    *,
    events: TypeForm[E] = UNTYPED,
    category: str | None = None,
    prefix: str | None = None,
    query: Query | None = None,
    start: Point | Revision | None = None,
    checkpoint: str | None = None,
    checkpoint_time: datetime | None = None,
    erasures: bool = False,
    accept_missed: bool = False,
    strict: bool = False,
    stop: Stop | None = None,
) -> Iteration[Event[E] | StreamChange | Erased | Checkpoint]:
    """Yields stored events and then new ones, without gap or repetition, through any outage.

    It begins after `checkpoint`, or without one at `start`. If the store was restored since the
    checkpoint, it raises OtherHistoryError. With the checkpoint's time as `checkpoint_time`, and while
    it runs, it also does so after a rollback of all disks. It yields Erased only with `erasures`.
    At events that were truncated or scavenged first, it raises MissedError, unless `accept_missed`.
    It raises ProgramError at an event that could not be upcast. With `strict`, it also does at one that
    Python cannot parse, which is otherwise logged and yielded. `events` is as in `read`, and implies that.
    Setting `stop` from another thread or task ends the loop, even while it waits for events.
    """
    yield StopOn(stop)
    classes = EventClasses(events)
    params = selection(stream, category, prefix, query) | {"from": format_point(start, stream)}
    params |= {"erasures": erasures or None, "accept-missed": accept_missed or None}
    if checkpoint is not None:
        if not (saved := re.fullmatch(r"(\d+)-([0-9a-f-]{36})(?:-(\d+\.\d+))?", checkpoint)):
            raise ValueError(f"{checkpoint!r} is not a valid checkpoint; pass the token of a Checkpoint")
        params |= {"from": f"@{int(saved[1]) + 1}", "history": saved[2], "began": saved[3]}
    else:
        session.rely_on(start)
    if checkpoint_time is not None:
        if checkpoint is None:
            raise ValueError(
                "checkpoint_time needs a checkpoint; pass the token and the time of a Checkpoint"
            )
        params["checkpoint-time"] = format_time(checkpoint_time)
    mark: Checkpoint | None = None

    while True:
        wait = _WAIT_SECONDS if isinstance(mark, CaughtUp) else 0
        page = yield from session.persist(Call("GET", "follow", params | {"wait": f"{wait}s"}, wait=wait))
        stored = page["events"]
        yield Emit(
            _checked(stored, strict) if events is UNTYPED else map(classes.decode, map(parse_event, stored))
        )
        for change in page["changes"]:
            yield Emit([parse_change(change)])
        params |= after_page(page)
        token = f"{int(page['next'].removeprefix('@')) - 1}-{page['history']}"
        token += f"-{page['began']}" if "began" in page else ""
        time = datetime.fromisoformat(page["checkpoint_time"]) if "checkpoint_time" in page else None
        previous, mark = mark, CaughtUp(token, time) if page["caught_up"] else Checkpoint(token, time)
        if mark != previous:
            yield Emit([mark])


def _checked(events: list[Json], strict: bool) -> Iterator[Event]:
    for stored in events:
        if (event := parse_event(stored)).fault is not None:
            if strict or "fault" in stored:  # a node of Firn 0.6 sends the event, and no error
                raise fault_of(event)
            log.warning("%s", fault_of(event))
        yield event


def parse_change(change: Json) -> StreamChange | Erased:
    stream, position, time = (
        change["stream"],
        Position(change["position"]),
        datetime.fromisoformat(change["time"]),
    )
    if change["change"] != "erasure":
        return StreamChange(stream, change["change"], position, time)
    first, last = Revision(change["first_revision"]), Revision(change["last_revision"])
    return Erased(stream, UUID(change["erasure"]), change.get("subject"), first, last, position, time)

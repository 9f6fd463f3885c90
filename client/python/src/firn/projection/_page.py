"""Reads what comes after a checkpoint, one page at a time."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from itertools import chain
from typing import NamedTuple

from .._effects import Operation
from .._events import parse_event
from .._follow import parse_change
from .._json import Json, format_time
from .._session import Call, Session
from ..errors import OtherHistoryError
from ._definition import Item

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)
_WAIT_SECONDS = 1  # only after this does the checkpoint pass events that are not selected


class Stamp(NamedTuple):
    """The time of an event in the checkpoint's append. It reveals a rollback of the store."""

    position: int
    micros: int


class Start(NamedTuple):
    """The store before a set got an event. It is stored like a stamp, under the set's negative number."""

    head: int = 0  # the set holds nothing that was erased or deleted up to here. Firn 0.6 stores none.
    micros: int = 0  # unless the node had nothing hidden

    @property
    def began(self) -> str | None:
        return f"{self.head}.{self.micros}" if self.micros else None


@dataclass(frozen=True)
class Page:
    """Whole appends, and the checkpoint after them."""

    events: list[Json]
    changes: list[Json]
    position: int
    history: str
    stamp: Stamp | None
    caught_up: bool
    start: Start

    def __len__(self) -> int:
        return len(self.events) + len(self.changes)

    def __iter__(self) -> Iterator[Item]:
        """Parses one at a time, because a list of them would keep the garbage collector busy."""
        return chain(map(parse_event, self.events), map(parse_change, self.changes))


def micros_of(time: datetime) -> int:
    return (time - _EPOCH) // _MICROSECOND


def read_page(
    session: Session, params: Json, after: int, stamp: Stamp | None, start: Start, waits: bool
) -> Operation[Page]:
    if params["history"] is None:  # it starts anew
        start = Start((yield from read_head(session)))
    elif after < start.head:
        params = params | {"began": start.began}
    wait = _WAIT_SECONDS if waits else 0
    params = params | {"from": f"@{after + 1}", "erasures": True, "wait": f"{wait}s"}
    if stamp:  # a Go runner stamps the last event that it selects, which may be before its checkpoint
        time = format_time(_EPOCH + stamp.micros * _MICROSECOND)
        params |= {"from": f"@{stamp.position + 1}", "checkpoint-time": time}
    page = yield from session.persist(Call("GET", "follow", params, wait=wait))
    events = [event for event in page["events"] if event["position"] > after]
    position = int(page["next"].removeprefix("@")) - 1
    stamp = (
        Stamp(position, micros_of(datetime.fromisoformat(page["checkpoint_time"])))
        if "checkpoint_time" in page
        else None
    )
    if after == 0 and "began" in page:
        start = Start(*map(int, page["began"].split(".")))
    elif 0 < after < start.head and page["history"] != params["history"]:
        raise OtherHistoryError("the store was restored while the tables were being built")
    return Page(events, page["changes"], position, page["history"], stamp, page["caught_up"], start)


def read_head(session: Session) -> Operation[int]:
    answer = yield from session.persist(Call("GET", "head"))
    return int(answer["position"])

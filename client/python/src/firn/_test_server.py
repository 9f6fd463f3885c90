"""A temporary store with a client, a clock that the test moves, and a wait for consumer groups."""

from collections.abc import AsyncIterator, Coroutine, Iterator, Sequence
from contextlib import ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

from anyio import CancelScope, to_thread

from . import _async_client, _client
from ._async_client import AsyncFirn
from ._client import Firn
from ._effects import Operation
from ._json import format_duration
from ._session import Call, Session
from ._test_process import Started, firn_up


@dataclass(frozen=True)
class Idle:
    """What idle groups have not handled, summed over the groups."""

    parked: int = 0
    retrying: int = 0  # their next attempt is more than a second away
    next_retry: datetime | None = None


def _now(session: Session) -> Operation[datetime]:
    return datetime.fromisoformat((yield from session.get("clock"))["now"])


def _advance(session: Session, by: timedelta | str, groups: Sequence[str], jump: bool) -> Operation[datetime]:
    if not isinstance(by, timedelta | str):
        raise TypeError(f"cannot advance the clock by {by!r}; give a timedelta, or a string like '14d'")
    body = {
        "by": by if isinstance(by, str) else format_duration(by),
        "groups": [groups] if isinstance(groups, str) else list(groups),
        "jump": jump,
    }
    call = Call("POST", "clock/advance", body=body, key=str(uuid4()), changes=True, long=True)
    return datetime.fromisoformat((yield from session.call(call))["now"])


def _wait_until_idle(session: Session, groups: Sequence[str], timeout: float) -> Operation[Idle]:
    params = {"group": list(groups), "wait": format_duration(timedelta(seconds=timeout))}
    left = yield from session.call(Call("GET", "idle", params, wait=max(timeout, 0)))
    next_retry = datetime.fromisoformat(left["next_retry"]) if "next_retry" in left else None
    return Idle(left["parked"], left["retrying"], next_retry)


@dataclass
class _Addresses:
    addr: str  # for --addr of the firn command
    urls: list[str]

    @property
    def url(self) -> str:
        """The URL of the first node."""
        return self.urls[0]


@dataclass
class FirnServer(_Addresses):
    """The methods use `db`, so a test that creates users replaces it with `db.with_token(…)`."""

    db: Firn

    def now(self) -> datetime:
        """Returns the time of the test clock."""
        return _client._method(_now)(self.db)

    def advance(self, by: timedelta | str, *, groups: Sequence[str] = (), jump: bool = False) -> datetime:
        """Moves the test clock, fires each schedule on the way at its due time, and returns the new time.

        The clock also stops at the retries of `groups`, and moves only while they are idle.
        With `jump` it moves in one step, as if the store had been down.
        """
        return _client._method(_advance)(self.db, by, groups, jump)

    def wait_until_idle(self, *groups: str, timeout: float = 20) -> Idle:
        """Waits until the groups have nothing to deliver and nothing in flight, all at the same time.

        It does not wait for parked events or later retries, which the result counts.
        After `timeout` seconds, a TimedOutError says what is outstanding.
        """
        return _client._method(_wait_until_idle)(self.db, groups, timeout)


@dataclass
class AsyncFirnServer(_Addresses):
    """Like FirnServer. Workers in the same event loop keep running while a method waits."""

    db: AsyncFirn

    async def now(self) -> datetime:
        return await _async_client._method(_now)(self.db)

    def advance(
        self, by: timedelta | str, *, groups: Sequence[str] = (), jump: bool = False
    ) -> Coroutine[Any, Any, datetime]:
        return _async_client._method(_advance)(self.db, by, groups, jump)

    async def wait_until_idle(self, *groups: str, timeout: float = 20) -> Idle:
        return await _async_client._method(_wait_until_idle)(self.db, groups, timeout)


def _connect[C: (Firn, AsyncFirn)](client: type[C], to: Started) -> C:
    db = client(to.urls, cluster_id=to.cluster_id, token="none")  # without a token it would read FIRN_TOKEN
    db._session._sign_in(None)
    return db


@contextmanager
def start_firn(
    definitions: str | Path | None = None,
    *,
    test_clock: bool = False,
    nodes: int = 1,
    args: Sequence[str] = (),
) -> Iterator[FirnServer]:
    """Runs a store without events on loopback. Its data is gone afterwards.

    `definitions` is a directory for firn apply, and `args` are more flags for firn up.
    `test_clock` enables `advance` and `now`.
    """
    with firn_up(definitions, test_clock, nodes, args) as started, _connect(Firn, started) as db:
        yield FirnServer(started.addr, started.urls, db)


@asynccontextmanager
async def start_async_firn(
    definitions: str | Path | None = None,
    *,
    test_clock: bool = False,
    nodes: int = 1,
    args: Sequence[str] = (),
) -> AsyncIterator[AsyncFirnServer]:
    """Like start_firn, with an AsyncFirn."""
    process = ExitStack()
    try:
        started = await to_thread.run_sync(
            process.enter_context, firn_up(definitions, test_clock, nodes, args)
        )
        async with _connect(AsyncFirn, started) as db:
            yield AsyncFirnServer(started.addr, started.urls, db)
    finally:
        with CancelScope(shield=True):
            await to_thread.run_sync(process.close)

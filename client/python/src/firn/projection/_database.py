"""The application's database, and waiting until its tables include an append."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager
from time import monotonic
from typing import Any

from .._append import Appended
from .._driver import block_on
from .._events import Event
from .._points import HasPosition, Position, position_of
from ..errors import TimedOutError
from . import _statements as sql
from ._definition import Projection
from ._host import blocking_sleep
from ._page import micros_of
from ._sets import LOST
from ._transaction import Transaction, describe, is_locked

_PAUSE_MAX_SECONDS = 0.05
_POOL_MIN_SECONDS = 0.25  # the last look at the checkpoint needs a connection too


class _Adapter[T](ABC):
    _has_own_tables = False

    @abstractmethod
    def _begin(self, seconds: float | None = None) -> AbstractAsyncContextManager[Transaction[T]]:
        """Commits at the end of the block, or rolls back. It waits `seconds` for a pool, if it can choose."""

    def _close(self) -> None:  # noqa: B027
        """Closes what this thread's transactions have kept open."""

    async def _wait_for(
        self,
        projection: Projection[Any] | str,
        point: Position | HasPosition,
        timeout: float,
        sleep: Callable[[float], Awaitable[None]],
    ) -> int:
        name = projection if isinstance(projection, str) else projection.name
        if (position := position_of(point)) is None:
            raise TypeError("there is nothing to wait for; pass an append's result, or a firn.Position")
        micros = micros_of(point.time) if isinstance(point, Appended | Event) and point.time else 0
        end, pause = monotonic() + timeout, 0.001
        problem: str | None
        try:
            while True:
                try:
                    progress = await self._progress(name, position, max(end - monotonic(), _POOL_MIN_SECONDS))
                except Exception as error:
                    # SQLite does not wait for its lock while another process opens a new file.
                    if monotonic() < end and not is_locked(error):
                        raise
                    problem = f"the database does not answer: {describe(error)}"
                else:
                    if (problem := _why_behind(progress, position, micros)) is None:
                        return int(progress[3])
                if monotonic() >= end:
                    raise TimedOutError(
                        f"projection {name} has not reached position {position} in {timeout} s: {problem}"
                    )
                await sleep(pause)
                pause = min(2 * pause, _PAUSE_MAX_SECONDS)
        finally:
            self._close()

    async def _progress(self, name: str, position: int, seconds: float) -> Any:
        """Returns the checkpoint, the run, the checkpoint's time, and how many events were set aside."""
        async with self._begin(seconds) as tx:
            self._has_own_tables = self._has_own_tables or await tx.exists("firn_projections_times")
            if not self._has_own_tables:
                return None
            return next(iter((await tx.execute(sql.SELECT_PROGRESS, name, int(position))).rows), None)


def _why_behind(progress: Any, position: int, micros: int) -> str | None:
    if progress is None:
        return "no tables serve under that name in the current schema; start a runner"
    checkpoint, run, stamped, _ = progress
    if run == LOST or (checkpoint >= position and stamped is not None and stamped < micros):
        return "its checkpoint is from before a restore of the store; rebuild it"
    if checkpoint < position:
        return f"it is at position {checkpoint}; check its runner"
    return None


class Database[T](_Adapter[T]):
    """A database for `Firn.project`, whose handlers get a `T`."""

    def wait_for(
        self, projection: Projection[Any] | str, point: Position | HasPosition, *, timeout: float = 30
    ) -> int:
        """Returns once the tables include an append, whichever process projects. Else raises TimedOutError.

        The result is the number of events up to there that a Go runner has set aside.
        """
        return block_on(self._wait_for(projection, point, timeout, blocking_sleep))


class AsyncDatabase[T](_Adapter[T]):
    """A database for `AsyncFirn.project`, whose handlers get a `T`."""

    async def wait_for(
        self, projection: Projection[Any] | str, point: Position | HasPosition, *, timeout: float = 30
    ) -> int:
        """Like Database.wait_for."""
        return await self._wait_for(projection, point, timeout, asyncio.sleep)

"""The application's database, and waiting until its tables include an append."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager
from time import monotonic
from typing import Any, Generic, TypeVar

from .._append import Appended
from .._events import Event
from .._points import HasPosition, Position, position_of
from ..errors import TimedOutError
from . import _statements as sql
from ._definition import Projection
from ._host import block_on, blocking_sleep
from ._page import micros_of
from ._transaction import Transaction, is_locked

T = TypeVar("T")

_PAUSE_MAX_SECONDS = 0.05


class _Adapter(ABC, Generic[T]):
    _has_own_tables = False

    @abstractmethod
    def _begin(self) -> AbstractAsyncContextManager[Transaction[T]]:
        """Commits at the end of the block, and rolls back after an exception."""

    def _close(self) -> None:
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
        try:
            while True:
                problem = "no tables serve under that name; start a runner"
                if progress := await self._progress(name, position):
                    checkpoint, stamped, set_aside = progress
                    if checkpoint < position:
                        problem = f"it is at position {checkpoint}; check its runner"
                    elif stamped is not None and stamped < micros:
                        problem = "its checkpoint is from before a restore of the store; rebuild it"
                    else:
                        return int(set_aside)
                if monotonic() >= end:
                    raise TimedOutError(
                        f"projection {name} has not reached position {position} in {timeout} s: {problem}"
                    )
                await sleep(pause)
                pause = min(2 * pause, _PAUSE_MAX_SECONDS)
        finally:
            self._close()

    async def _progress(self, name: str, position: int) -> Any:
        try:
            async with self._begin() as tx:
                self._has_own_tables = self._has_own_tables or await tx.exists("firn_projections_times")
                if self._has_own_tables:
                    return next(iter((await tx.execute(sql.SELECT_PROGRESS, name, int(position))).rows), None)
        except Exception as error:
            if not is_locked(error):  # SQLite does not wait while another process opens a new file
                raise
        return None


class Database(_Adapter[T]):
    """A database for `Firn.project`, whose handlers get a `T`."""

    def wait_for(
        self, projection: Projection[Any] | str, point: Position | HasPosition, *, timeout: float = 30
    ) -> int:
        """Returns once the tables include an append, whichever process projects. Else raises TimedOutError.

        The result is the number of events up to there that a Go runner has set aside.
        """
        return block_on(self._wait_for(projection, point, timeout, blocking_sleep))


class AsyncDatabase(_Adapter[T]):
    """A database for `AsyncFirn.project`, whose handlers get a `T`."""

    async def wait_for(
        self, projection: Projection[Any] | str, point: Position | HasPosition, *, timeout: float = 30
    ) -> int:
        """Like Database.wait_for."""
        return await self._wait_for(projection, point, timeout, asyncio.sleep)

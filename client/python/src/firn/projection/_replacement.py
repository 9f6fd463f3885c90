"""Replaces the table set that serves with one that has caught up, and later drops the old one."""

from collections.abc import Awaitable, Callable
from math import inf
from time import monotonic
from typing import Any

from .._session import log
from ._definition import Projection
from ._errors import Moved, ProjectionError
from ._sets import BUILDING, RETIRED, Sets, TableSet
from ._transaction import describe, is_locked

_SWITCH_PAUSE_SECONDS = 2  # new readers wait behind a switch that waits, so they then get as long


class Replacement:
    def __init__(self, projection: Projection[Any], sets: Sets) -> None:
        self.paused: TableSet | None = None  # the set that serves, while this run has claimed it
        self._projection, self._sets = projection, sets
        self._switch_at = 0.0
        self._drop_at: dict[int, float] = {}  # by the number of the set
        self._warn_at: dict[TableSet, float] = {}  # for sets that are being built, unless their rows change
        self._warned = ""

    async def switch(self, to: TableSet, at_head: bool, read_head: Callable[[], Awaitable[int]]) -> bool:
        """Returns whether the set serves. It must not be behind the old one, or waits would be undone."""
        if monotonic() < self._switch_at:
            return False
        if await self._serve(to, to.position):
            return True
        if not at_head or monotonic() < self._switch_at:
            return False
        # Under load, a faster runner of the old set would always be a little ahead.
        self.paused = await self._sets.claim_serving()
        ahead = self.paused.position if self.paused else 0
        is_rolled_back = ahead > await read_head()
        return is_rolled_back and await self._serve(to, ahead)

    async def _serve(self, to: TableSet, up_to: int) -> bool:
        try:
            if not await self._sets.serve(to, up_to):
                return False
        except Moved, ProjectionError:
            raise
        except Exception as error:
            self._warn(f"has caught up, but cannot switch its views to version {to.version} yet", error)
            self._switch_at = monotonic() + _SWITCH_PAUSE_SECONDS
            if self.paused:
                await self._sets.release(self.paused)
            self.paused = None
            return False
        self.paused = None
        log.info("projection %s serves version %d", self._projection.name, to.version)
        return True

    async def protect(self, serving: TableSet) -> None:
        try:
            await self._sets.protect(serving)
        except Exception as error:
            if not is_locked(error):
                raise
            self._warn("cannot protect its views yet", error)

    async def drop_obsolete(self, serving: TableSet, sets: list[TableSet]) -> None:
        """Drops the sets that were replaced, and those of lower versions that never served."""
        for one in sets:
            is_obsolete = one.state == RETIRED or (one.state == BUILDING and one.version < serving.version)
            later = monotonic() + self._projection.drop_after
            if is_obsolete and self._drop_at.setdefault(one.number, later) <= monotonic():
                self._drop_at[one.number] = later  # after a failure
                try:
                    await self._sets.drop(one)
                except Moved:
                    pass
                except Exception as error:
                    self._warn(f"cannot drop the tables {', '.join(one.names.values())} yet", error)

    def warn_of_abandoned(self, serving: TableSet, sets: list[TableSet]) -> None:
        """A build that has stopped is kept, so that it can continue. Meanwhile no erasure reaches it."""
        later = monotonic() + max(self._projection.drop_after, 3 * self._projection.takeover)
        building = [one for one in sets if one.state == BUILDING and one.version >= serving.version]
        self._warn_at = {one: self._warn_at.get(one, later) for one in building}
        for one in building:
            if self._warn_at[one] <= monotonic():
                self._warn_at[one] = inf
                log.warning(
                    "projection %s: nothing fills the tables %s of version %d, so no erasure reaches them;"
                    " finish that build, or set the state of set %d in firn_projections to 'retired'",
                    self._projection.name,
                    ", ".join(one.names.values()),
                    one.version,
                    one.number,
                )

    def _warn(self, problem: str, error: Exception) -> None:
        message = f"projection {self._projection.name} {problem}: {describe(error)}"
        if message != self._warned:
            self._warned = message
            log.warning("%s", message)
